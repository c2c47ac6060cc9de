import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Stands in for pulumi and npm. It logs to ../calls, and fails the command that FAILS names. */
const STAND_IN = `#!/bin/sh
echo "\${0##*/} $*" >>../calls
if [ "$1" = "$FAILS" ]; then
  if [ "$1" = stack ]; then echo "error: could not create secrets manager for new stack: incorrect passphrase" >&2; fi
  exit 1
fi
case "$1 $2" in
whoami*) [ -e ../login ] && echo '{"url": "file:///state"}' ;;
login*) : >../login ;;
"stack select") [ -e Pulumi.yaml ] && echo "encryptionsalt: salt" >"Pulumi.$4.yaml" ;;
"stack --show-name") exit 1 ;;
esac
`;

/** Enters a directory in which only the package is installed, without a terminal. Returns the function that undoes that. */
export function newProject(folder: string): () => void {
  const [checkout, env, { isTTY }] = [process.cwd(), process.env, process.stdin];
  const [bin, project] = [join(folder, "bin"), join(folder, "My Site")];
  mkdirSync(bin);
  for (const name of ["pulumi", "npm"]) writeFileSync(join(bin, name), STAND_IN, { mode: 0o755 });
  mkdirSync(join(project, "node_modules", "ha-kubernetes"), { recursive: true });
  writeFileSync(join(project, "package.json"), "{}");
  process.env = { ...env, PATH: [bin, env["PATH"]].join(delimiter), PULUMI_BACKEND_URL: "" };
  process.stdin.isTTY = false;
  process.chdir(project);
  return () => {
    process.chdir(checkout);
    process.env = env;
    process.stdin.isTTY = isTTY;
  };
}
