#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154
set -euo pipefail

# Changes the static pods of a running control plane node. plan/restarts.ts decides when; node/scripts/render.sh makes their manifests.

readonly CONTROL_PLANE=(kube-apiserver kube-controller-manager kube-scheduler)
# Static pods that the open trial restarts, and when it last started them, in seconds since 1970.
restarting=() restarted=0

# control_plane_render KUBEADM WORK DIRECTORY: this role's part of kubeadm_render. Besides the manifests it makes a certificate for the API
# server, and the file `names` with the names in it.
control_plane_render() {
  local members
  kubeadm_phase "$1" control-plane all --config "$2/kubeadm.yaml" --dry-run
  mv "$2"/kube-{apiserver,controller-manager,scheduler}.yaml "$3"
  if [ -z "$ETCD_ENDPOINTS" ]; then
    kubeadm_phase "$1" etcd local --config "$2/kubeadm.yaml" --dry-run
    # The members at the time of the join, which kubeadm lists only then.
    members=$(sed -n 's/.*- --initial-cluster=//p' "$ETCD_MANIFEST") || true
    sed -E "${members:+s|(- --initial-cluster=).*|\\1$members|}" "$2/etcd.yaml" >"$3/etcd.yaml"
  fi
  ln -s "$PKI"/ca.{crt,key} "$2/pki"
  kubeadm_phase "$1" certs apiserver --config "$2/other-pki.yaml"
  mv "$2"/pki/apiserver.{crt,key} "$3"
  certificate_names "$3/apiserver.crt" >"$3/names"
}

# control_plane_in_use DIRECTORY: the same from the files in use.
control_plane_in_use() {
  cp /etc/kubernetes/manifests/kube-{apiserver,controller-manager,scheduler}.yaml "$1"
  [ -n "$ETCD_ENDPOINTS" ] || cp "$ETCD_MANIFEST" "$1"
  certificate_names "$PKI/apiserver.crt" >"$1/names"
}

certificate_names() {
  openssl x509 -noout -ext subjectAltName -in "$1" | tail -n +2 | tr -d ' ' | tr , '\n' | sort -u
}

# control_plane_survey: this role's part of phase_survey.
control_plane_survey() {
  if [ -z "$ETCD_ENDPOINTS" ]; then
    if etcd_differs || trial_unfinished etcd; then parts+=(etcd); fi
    tell etcd "$(image_version "$ETCD_MANIFEST")"
    tell_cluster_version
  fi
  [ -z "$(programs_to_restart)" ] || parts+=(control-plane)
  tell programs "$(programs_to_restart)"
  tell api "$(image_version "$API_MANIFEST")"
  ! grep -qxE " *server: https://${param[address]}:6443" /etc/kubernetes/kubelet.conf || tell own_api yes
  differs names || rm -f "$WANTED"/apiserver.{crt,key}
}

# etcd_differs: like `differs`. `ha etcd rejoin` changes the list of members, for which nothing has to restart.
etcd_differs() {
  ! diff -q -I '--initial-cluster=' "$WANTED/etcd.yaml" "$GIVEN/etcd.yaml" >/dev/null
}

# image_version MANIFEST: prints the version of a static pod's image; nothing without the file.
image_version() {
  sed -n 's/^ *image: .*:v//p' "$1" | head -n 1 || true
}

# programs_to_restart: prints those of CONTROL_PLANE that have to restart.
programs_to_restart() {
  local program
  for program in "${CONTROL_PLANE[@]}"; do
    if [ -e "$RENEWAL" ] || trial_unfinished control-plane || differs "$program.yaml" ||
      { [ "$program" = kube-apiserver ] && { differs names || api_changed; }; }; then
      echo "$program"
    fi
  done | xargs
}

phase_change_control_plane() {
  local again=""
  read -ra restarting <<<"$(programs_to_restart)"
  [ "${#restarting[@]}" -gt 0 ] || return 0
  ! trial_unfinished control-plane || again=yes
  control_plane_prepare
  trial_begin control-plane static_pods_restart
  install_binary kubeadm /usr/local/bin/kubeadm
  step "end" static_pods_end
  control_plane_give "$again"
  step "start" static_pods_start || die "$failure" "a flag or setting of the config, or the new version" \
    "correct the config or take the change back, then pulumi up again"
  control_plane_started
}

# Changes the control plane together with a kubelet that restarts it anyway (static_pods_yield). If either fails, both go back.
phase_change_whole_node() {
  control_plane_prepare
  change_node control_plane_give
  control_plane_started
}

# control_plane_prepare: does all that can be done while the control plane runs.
control_plane_prepare() {
  step "pull" node_pull
  if differs kube-apiserver.yaml || differs kube-controller-manager.yaml || differs kube-scheduler.yaml; then step "flags" flags_known; fi
  [ ! -e "$RENEWAL" ] || step "certificates" phase_renew
}

# control_plane_give AGAIN: puts the config's files into use. AGAIN: also those that an unfinished turn may have given.
control_plane_give() {
  local program
  api_files
  if differs names; then
    put_file "$PKI/apiserver.key" 0600 <"$WANTED/apiserver.key"
    put_file "$PKI/apiserver.crt" 0644 <"$WANTED/apiserver.crt"
    put_file "$GIVEN/names" 0600 <"$WANTED/names"
  fi
  for program in "${CONTROL_PLANE[@]}"; do
    if [ -n "$1" ] || differs "$program.yaml"; then give "$program.yaml"; fi
  done
  api_take_etcd_servers
  serve_both_cas
}

control_plane_started() {
  api_started
  rm -f "$RENEWAL" "$NEXT_ENCRYPTION"
}

# Restarts this node's member of stacked etcd. Its API server uses no other member, so it ends first; otherwise its requests would hang.
phase_change_etcd() {
  restarting=(kube-apiserver etcd)
  step "pull" node_pull
  etcd_trial static_pods_restart image_version "$ETCD_MANIFEST"
  step "etcd's binaries" install_tar etcd /usr/local/bin
  step "end" static_pods_end
  give etcd.yaml
  step "start" static_pods_start || die "$failure" "a setting of the config, or the new version" "correct the config, then pulumi up again"
}

# static_pods_yield AGAIN: ends all static pods in order if the kubelet gets another minor version, or may have got it in an unfinished turn. Such
# a kubelet computes other ids for them, and would replace them all at once, while the load balancers still use the API server.
static_pods_yield() {
  local now
  now=$(kubelet_version)
  [ -n "$1" ] || [ "${now%.*}" != "${KUBERNETES_VERSION%.*}" ] || return 0
  restarting=("${CONTROL_PLANE[@]}")
  [ -n "$ETCD_ENDPOINTS" ] || restarting+=(etcd)
  static_pods_end
}

# static_pods_back: waits for the static pods if they were ended.
static_pods_back() {
  [ "${#restarting[@]}" -eq 0 ] || static_pods_start
}

static_pods_restart() {
  static_pods_end && static_pods_start
}

# static_pods_end: ends the programs in `restarting`. An API server first fails its health check, by which the load balancers take it out, and
# then answers its open requests.
static_pods_end() {
  local others=("${restarting[@]}")
  [ "${#others[@]}" -gt 0 ] || return 0
  [ "${others[-1]}" != etcd ] || unset 'others[-1]'
  end_static_pods 10 "${others[@]}" || return 1
  [ "${restarting[-1]}" != etcd ] || end_programs 10 etcd
}

# static_pods_start: starts the kubelet, and waits until all of the control plane works. Otherwise it fails, and sets `failure`.
static_pods_start() {
  local file program exits end=$((SECONDS + TRIAL_SECONDS))
  local -A known=() starts=()
  for file in /var/log/pods/kube-system_*/*/*.log; do known[$file]=yes; done
  restarted=$EPOCHSECONDS
  systemctl start kubelet || return 1
  exits=$(kubelet_exits)
  while program=$(first_not_working) && [ -n "$program" ]; do
    kubelet_stays_up "$exits" || return 1
    # Each start of a container has a log of its own. The fourth comes about half a minute after the first.
    for file in /var/log/pods/kube-system_"$program"-*/"$program"/*.log; do
      [ ! -e "$file" ] || [ -n "${known[$file]:-}" ] || known[$file]=yes starts[$program]=$((${starts[$program]:-0} + 1))
    done
    if [ "${starts[$program]:-0}" -ge 4 ]; then
      failure="$program exits at each start: $(last_words "$program")"
      return 1
    elif [ "$SECONDS" -ge "$end" ]; then
      failure="$program does not work $TRIAL_SECONDS s after its restart: $(last_words "$program")"
      return 1
    fi
    sleep 0.5
  done
}

# first_not_working: prints the first program of the control plane that does not work, each after those that it needs.
first_not_working() {
  if [ -z "$ETCD_ENDPOINTS" ] && ! curl -fsS --max-time 5 -o /dev/null http://127.0.0.1:2381/livez; then
    echo etcd
  elif ! master_answers; then
    echo kube-apiserver
  elif ! curl -fsSk --max-time 5 -o /dev/null https://127.0.0.1:10257/healthz; then
    echo kube-controller-manager
  elif ! curl -fsSk --max-time 5 -o /dev/null https://127.0.0.1:10259/healthz; then
    echo kube-scheduler
  fi 2>/dev/null
}

# last_words PROGRAM: prints the last error of a static pod; the kubelet's about it if it has not started.
last_words() {
  local logs said=""
  find /var/log/pods/kube-system_"$1"-*/"$1" -name '*.log' -newermt "@$restarted" -printf '%T@ %p\n' 2>/dev/null |
    sort -n | cut -d ' ' -f 2 | mapfile -t logs || true
  # The newest start may not have come to its error yet, and an error that ends the program says more than the others.
  [ "${#logs[@]}" -eq 0 ] || said=$(cat "${logs[@]}" | cut -d ' ' -f 4- | awk '
    /^(Error|panic|F[0-9][0-9][0-9][0-9] |flag provided|invalid value)|command failed|"level":"(fatal|panic)"/ { fatal = $0 }
    /^E[0-9][0-9][0-9][0-9] |"level":"(error|warn)"/ { error = $0 }
    NF { last = $0 }
    END { print fatal != "" ? fatal : error != "" ? error : last }')
  [ -n "$said" ] || said=$(journalctl -u kubelet -n 2000 -o cat --no-pager | grep -E "^E[0-9]{4} .*$1" | tail -n 1) || true
  sed -E 's/^[EF][0-9]{4} [^]]*] //' <<<"${said:-nothing in its log}" | cut -c1-400
}

# control_plane_readers PATH...: this role's part of restart_readers.
control_plane_readers() {
  local program
  restarting=()
  for program in "${CONTROL_PLANE[@]}"; do
    ! any_of "/$program\\.yaml\$" "$@" || restarting+=("$program")
  done
  ! any_of '/(etcd|audit-policy|authentication|admission|encryption)\.yaml$' "$@" || restarting+=(kube-apiserver)
  ! any_of '/etcd\.yaml$' "$@" || restarting+=(etcd)
  [ "${#restarting[@]}" -gt 0 ] || return 0
  static_pods_restart || die "$failure" "another change on this host" "ha health"
  api_started
  restarting=()
}
