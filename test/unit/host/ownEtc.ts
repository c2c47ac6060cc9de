/** Shell that gives a test host's phase its own /etc and /usr/local/share. The changes are in /var/own, and last from phase to phase. */
export const OWN_ETC = `for directory in /etc /usr/local/share; do
  mkdir -p "/var/own$directory" "/var/work$directory"
  mount -t overlay -o "lowerdir=$directory,upperdir=/var/own$directory,workdir=/var/work$directory" overlay "$directory" || exit 1
done`;
