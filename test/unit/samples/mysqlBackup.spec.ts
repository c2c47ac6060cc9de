/** Tests backup and restore of the sample "mysql" with three real servers of each engine that the machine has. */
import assert from "node:assert/strict";
import { MYSQL_SERVERS } from "../../../components/addons/samples/mysqlConfig";
import type { MysqlServer } from "../../../components/spec/types";
import { MYSQL_ENGINES } from "./engines";
import { has, ROWS } from "./rows";
import type { TestServers } from "./servers";
import { IN_SERVICE, withServers } from "./suite";

for (const engine of MYSQL_ENGINES)
  describe(`backup and restore of the sample mysql, ${engine}`, function () {
    let servers: TestServers;
    withServers(this, engine, (started) => (servers = started));

    const killAll = () => Promise.all(MYSQL_SERVERS.map((name) => servers.kill(name)));

    async function bootAll() {
      for (const name of MYSQL_SERVERS) servers.boot(name);
      await servers.until(IN_SERVICE);
    }

    async function restore(backup: string) {
      await killAll();
      servers.restored(backup);
      await bootAll();
    }

    it("loads the dump when a backup is restored, but only once", async () => {
      // After the restore mysql-0 is the primary, whichever server was the primary before.
      const { code, said } = await servers.promote("mysql-1");
      assert.equal(code, 0, said);
      servers.sql("mysql-1", "CREATE TABLE app.numbers (n INT PRIMARY KEY)", "app");
      servers.sql("mysql-1", "INSERT INTO app.numbers VALUES (1)", "app");
      servers.sql("mysql-1", "CREATE PROCEDURE app.answer() SELECT 42", "app");
      for (const name of MYSQL_SERVERS) servers.backUp(name);
      const saved = servers.sql("mysql-1", ROWS);
      servers.sql("mysql-1", "INSERT INTO app.numbers VALUES (9000)", "app");
      await restore("daily-1");
      for (const name of MYSQL_SERVERS) {
        assert.equal(servers.sql(name, ROWS), saved);
        assert.equal(servers.sql(name, "CALL app.answer()", "app"), "42");
      }
      servers.sql("mysql-0", "INSERT INTO app.numbers VALUES (9001)", "app");
      await killAll();
      await bootAll();
      for (const name of MYSQL_SERVERS) await has(servers, name, [9001]);
    });

    it("makes dumps without the primary too; after the restore the first server with a dump is the primary", async () => {
      const writer = servers.writer("mysql-0", 10_000);
      await writer.until(100);
      await writer.end();
      const rows = servers.sql("mysql-0", ROWS).split("\n").map(Number);
      // A replica makes a dump only if it has all commits.
      for (const name of ["mysql-1", "mysql-2"] as const) await has(servers, name, rows);
      await servers.kill("mysql-0");
      for (const name of ["mysql-1", "mysql-2"] as const) servers.backUp(name);
      await Promise.all([servers.kill("mysql-1"), servers.kill("mysql-2")]);
      // Velero can't back up the volume of a pod that does not run, so the restored pod has an empty one.
      servers.wipe("mysql-0");
      servers.restored("");
      servers.boot("mysql-0");
      servers.restored("daily-2");
      for (const name of ["mysql-1", "mysql-2"] as const) servers.boot(name);
      await servers.until({ "mysql-0": "replica", "mysql-1": "primary", "mysql-2": "replica" });
      for (const name of MYSQL_SERVERS) await has(servers, name, writer.acknowledged);
    });

    it("keeps the restored dump until it is loaded, also if another backup is made before", async () => {
      for (const name of MYSQL_SERVERS) servers.backUp(name);
      const saved = servers.sql("mysql-1", ROWS);
      await killAll();
      servers.restored("daily-3");
      for (const name of ["mysql-0", "mysql-1"] as const) servers.boot(name);
      await servers.until({ "mysql-0": /^waiting: no data here/, "mysql-1": /^waiting: no data here/ });
      assert.throws(() => servers.backUp("mysql-0"), /no server is in service/);
      servers.boot("mysql-2");
      await servers.until(IN_SERVICE);
      for (const name of MYSQL_SERVERS) assert.equal(servers.sql(name, ROWS), saved);
    });

    const oddNames = ["web shop", "*", "--no-data", "a`b"];
    // MySQL's own mysqldump fails on a name that needs an escape.
    if (engine === "mariadb") oddNames.push("a\\tb", "two\nlines");
    const oddDatabases = oddNames.map((name) => `\`${name.replaceAll("`", "``")}\``);

    function assertOddDatabases(server: MysqlServer) {
      for (const [index, name] of oddDatabases.entries())
        assert.equal(servers.sql(server, `SELECT n FROM ${name}.t`), String(index));
    }

    it("saves and restores databases whose names have special characters", async () => {
      for (const [index, name] of oddDatabases.entries())
        servers.sql("mysql-0", `CREATE DATABASE ${name}; CREATE TABLE ${name}.t AS SELECT ${index} AS n`);
      for (const name of MYSQL_SERVERS) servers.backUp(name);
      await restore("daily-names");
      for (const name of MYSQL_SERVERS) assertOddDatabases(name);
    });

    // MySQL copies by its clone plugin, which needs no names.
    if (engine === "mariadb")
      it("repeats an interrupted copy of these databases", async () => {
        // An interrupted copy leaves databases on a server whose record says that it has no data.
        await servers.leave("mysql-2");
        servers.sql("mysql-2", "SET sql_log_bin = 0; UPDATE ha_kubernetes.role SET term = 0, name = ''");
        await servers.kill("mysql-2");
        servers.boot("mysql-2");
        await servers.until({ "mysql-2": "replica" });
        assertOddDatabases("mysql-2");
      });

    it("makes no server writable if the backup has no dump", async () => {
      await killAll();
      servers.restored("daily-4");
      for (const name of ["mysql-1", "mysql-2"] as const) servers.boot(name);
      // The StatefulSet, not the restore, made this pod, with an empty volume.
      servers.wipe("mysql-0");
      servers.restored("");
      servers.boot("mysql-0");
      const waiting = "waiting: restored without a dump; next: restore another backup";
      await servers.until({ "mysql-0": waiting, "mysql-1": waiting, "mysql-2": waiting });
      for (const name of MYSQL_SERVERS) {
        assert.ok(!servers.probe(name, "ready"), name);
        assert.equal(servers.sql(name, "SELECT @@read_only"), "1");
      }
    });
  });
