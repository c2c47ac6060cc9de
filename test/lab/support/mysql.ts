import { execInClient } from "./client";
import { editConfig } from "./lab";

/** Shell word for the client of whichever engine a pod's image has. */
export const SQL_CLIENT = "$(command -v mariadb || echo mysql)";

/** Names another primary of the sample mysql in the config; the next `up` promotes it. */
export async function setPrimary(primary: string): Promise<void> {
  await editConfig((cluster) => {
    const samples = cluster["samples"] as { mysql: object };
    samples.mysql = { ...samples.mysql, primary };
  });
}

/** Runs an SQL statement as root in a server's own pod of the sample mysql; fails after 30 s. */
export function onServer(server: string, statement: string): Promise<string> {
  const root = `timeout 30 ${SQL_CLIENT} --defaults-file=/etc/mysql-secrets/root.cnf --socket=/run/mysqld/mysqld.sock -N -B`;
  return execInClient(server, `${root} -e "${statement}"`, "mysql", "-c", "server");
}
