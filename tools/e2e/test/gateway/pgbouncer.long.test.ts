/** Tests the PgBouncer recipe with a PostgreSQL primary and its standby. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportMissing } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram } from "@x/test-support/programs";
import { root } from "@x/test-support/recipe-cluster";
import type { RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const ADDRESSES = { first: "192.0.2.11", second: "192.0.2.12" };
/** PostgreSQL and PgBouncer refuse to run as root, which the test is inside its user namespace. */
const NOT_AS_ROOT = ["unshare", "--map-user=65534", "--map-group=65534"];

/** Debian installs these programs outside an ordinary user's `PATH`. */
function findPrograms(): { readonly postgresql: string; readonly pgbouncer: string } | undefined {
  const versions = "/usr/lib/postgresql";
  const postgresql = (existsSync(versions) ? readdirSync(versions) : [])
    .map((version) => join(versions, version, "bin"))
    .find((bin) => existsSync(join(bin, "initdb")));
  const pgbouncer = "/usr/sbin/pgbouncer";
  if (postgresql !== undefined && existsSync(pgbouncer)) return { postgresql, pgbouncer };
  reportMissing("the Debian packages postgresql and pgbouncer");
  return undefined;
}

const programs = findPrograms();

// PgBouncer can query a name server only on port 53, so it needs a network of its own.
describe.skipIf(programs === undefined || !canCreateNamespaces({ isRootless: true }))(
  "PgBouncer",
  () => {
    const { postgresql = "", pgbouncer = "" } = programs ?? {};
    const servers: RunningProgram[] = [];
    let directory: string;
    let network: NetworkNamespace;

    function write(name: string, text: string): string {
      writeFileSync(join(directory, name), text);
      return join(directory, name);
    }

    function runClient(program: string, ...args: readonly string[]): Promise<string> {
      return network.run(...NOT_AS_ROOT, join(postgresql, program), ...args);
    }

    function sql(host: string, port: number, query: string): Promise<string> {
      return runClient(
        "psql",
        "-XAtq",
        `host=${host} port=${port} user=app dbname=app`,
        "-c",
        query,
      );
    }

    async function startPostgresql(name: keyof typeof ADDRESSES): Promise<void> {
      const flags = ["-D", join(directory, name), "-h", ADDRESSES[name], "-p5432", "-k", "", "-F"];
      const server = network.start(...NOT_AS_ROOT, join(postgresql, "postgres"), ...flags);
      servers.push(server);
      await server.sees("ready to accept");
    }

    /** Registers the instance of `db` that has the tag `primary`. */
    async function registerPrimary(Address: string): Promise<void> {
      const body = JSON.stringify({ Name: "db", Tags: ["primary"], Address, Port: 5432 });
      await network.run("curl", "-fsSXPUT", "-d", body, "127.0.0.1:8500/v1/agent/service/register");
    }

    /** Writes through PgBouncer, and returns the address of the server that accepted the write. */
    const writtenTo = async (): Promise<string> =>
      (
        await sql("127.0.0.1", 6432, "insert into log values (1) returning inet_server_addr()")
      ).trim();

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), "serf-pgbouncer-"));
      network = await NetworkNamespace.open({ isRootless: true });
      await network.shell(`
      for address in ${Object.values(ADDRESSES).join(" ")}; do ip address add $address/32 dev lo; done
      mount --bind ${write("resolv.conf", "nameserver 127.0.0.1\n")} /etc/resolv.conf
      mount --bind ${write("hosts", "")} /etc/hosts`);
      const flags = ["-bind=127.0.0.1", "-dns-addr=127.0.0.1:53", "-consul-addr=127.0.0.1:8500"];
      await network.start(ours.executable, ...ours.words, "agent", ...flags).sees("agent running");

      await runClient("initdb", "--no-sync", "--no-locale", "-Uapp", join(directory, "first"));
      write("first/pg_hba.conf", "host all,replication app all trust\n");
      await startPostgresql("first");
      await runClient("createdb", "-h", ADDRESSES.first, "-Uapp", "app");
      await sql(ADDRESSES.first, 5432, "create table log (value int)");
      const standby = [
        "--write-recovery-conf",
        "--no-sync",
        "-cfast",
        "-D",
        join(directory, "second"),
      ];
      await runClient("pg_basebackup", "-h", ADDRESSES.first, "-Uapp", ...standby);
      await startPostgresql("second");
    });

    afterAll(async () => {
      // SIGKILL would leave PostgreSQL's shared memory behind.
      await Promise.all(servers.map((server) => server.kill("SIGQUIT")));
      await network.close();
      rmSync(directory, { recursive: true });
    });

    it("moves its pooled connections to a new primary, and follows a host name's new address", async () => {
      const recipe = readFileSync(join(root, "examples/recipes/pgbouncer/README.md"), "utf8");
      const [, documented] = /```ini\n(.*?)```/s.exec(recipe) ?? [];
      const users = write("users", '"app" ""\n');
      const settings = ["listen_addr = 127.0.0.1", "unix_socket_dir =", "pool_mode = transaction"];
      settings.push("auth_type = trust", `auth_file = ${users}`);
      await registerPrimary(ADDRESSES.first);
      const config = write("pgbouncer.ini", `${documented}${settings.join("\n")}\n`);
      await network.start(...NOT_AS_ROOT, pgbouncer, config).sees("process up");
      await expect.poll(writtenTo).toBe(ADDRESSES.first);

      // The former primary keeps running, so only DNS can make PgBouncer close its connection.
      await sql(ADDRESSES.second, 5432, "select pg_promote()");
      write("hosts", `${ADDRESSES.second} primary.example.test\n`);
      await registerPrimary("primary.example.test");
      await expect.poll(writtenTo).toBe(ADDRESSES.second);

      // This change is invisible to the catalogue.
      write("hosts", `${ADDRESSES.first} primary.example.test\n`);
      await expect.poll(writtenTo).toBe(ADDRESSES.first);
    });
  },
);
