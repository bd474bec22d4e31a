/** Sets up real agents with `serf init` and `serf invite`, and uses the default token. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, loopback } from "@x/test-support";
import { afterAll, afterEach, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, type CommandResult, runCommand } from "@x/test-support/agent-process";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourCommand, ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { outputOf } from "@x/test-support/running-program";

const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const [ours, reference] = [ourProgram(), referenceProgram()];
const group = new AgentGroup();
const parent = mkdtempSync(join(tmpdir(), "setup-"));
afterEach(() => group.close());
afterAll(() => rmSync(parent, { recursive: true }));

const dirFlag = (name: string): string => `-dir=${join(parent, name)}`;

function init(name: string, invitation: string): Promise<CommandResult> {
  const file = join(parent, `${name}.invitation`);
  writeFileSync(file, invitation);
  return runCommand(ours, ["init", dirFlag(name), `-invitation=${file}`]);
}

/** Starts the agent that `serf init` has set up under `node`, with any further flags. */
async function start(node: string, ...flags: readonly string[]) {
  const token = readFileSync(join(parent, node, "token"), "utf8").trim();
  return group.start(ours, { node, token, flags: [`-config-dir=${join(parent, node)}`, ...flags] });
}

describe("serf init -dir", () => {
  it("forms a labelled cluster over IPv6, and follows a key rotation", async () => {
    const seed = `${loopback.host}:${await freePort()}`;
    mkdirSync(join(parent, "a"));
    writeFileSync(join(parent, "a", "site.json"), '{"label": "prod"}');
    await runCommand(ours, ["init", dirFlag("a"), "-new", seed]);
    const a = await start("a", `-bind=${seed}`);
    const pipeline = '"$0" invite "$1" | tee "$3" | "$0" init "$2" -invitation=- 2>&1';
    const words = [ourCommand(), dirFlag("a"), dirFlag("b"), join(parent, "stored")];

    expect(await outputOf("sh", ["-c", pipeline, ...words])).toMatch(/^Created .*\n$/);
    const b = await start("b", `-bind=${loopback.host}:${await freePort()}`);
    for (const agent of [a, b]) await agent.lists({ a: "alive", b: "alive" });
    expect(await b.command(ours, ["members"], { env: { SERF_RPC_AUTH: "" } })).toMatchObject({
      stdout: expect.stringContaining("Authentication required"),
    });
    expect(b.output).not.toContain("Warning");

    expect(await a.command(ours, ["keys", "-rotate"])).toMatchObject({ exitCode: 0 });
    const outdated = readFileSync(join(parent, "stored"), "utf8");
    const current = (await runCommand(ours, ["invite", dirFlag("b")])).stdout;

    expect((await init("b", outdated)).stderr).toContain("this machine has another key");
    expect((await init("c", outdated)).stderr).toContain(`rejected by ${seed}`);
    expect(await init("c", current)).toMatchObject({ exitCode: 0, stderr: "" });
    await a.lists({ a: "alive", b: "alive" });
  });

  it.runIf(reference !== undefined)("checks the key with HashiCorp Serf, by name", async () => {
    const seed = await group.start(reference as Program, {
      node: "go",
      flags: [`-encrypt=${KEY}`],
    });
    const invitation = (key: string): string =>
      JSON.stringify({
        retry_join: [`localhost:${seed.bindPort}`],
        keyring: [key],
        http_read_token: "0123456789abcdef",
      });

    expect(await init("d", invitation(btoa("k".repeat(32))))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`rejected by ${seed.bind}`),
    });
    expect(await init("d", invitation(KEY))).toMatchObject({ exitCode: 0, stderr: "" });
    await seed.lists({ go: "alive" });

    await start("d");
    await seed.lists({ d: "alive", go: "alive" });
  });

  it("prints no secret that is given in place of the path", async () => {
    for (const path of [KEY, KEY.repeat(200)]) {
      const { stderr } = await runCommand(ours, ["init", dirFlag("e"), `-invitation=${path}`]);

      expect(stderr).toMatch(/^serf init: cannot read the file that -invitation names: [a-z ]+\n$/);
    }
  });
});

describe.runIf(canCreateNamespaces())("the system's directories", () => {
  /** Creates a machine with its own network, `/etc` and `/var/lib`. */
  async function openMachine() {
    const machine = await NetworkNamespace.open();
    onTestFinished(() => machine.close());
    await machine.shell(`mount -t tmpfs tmpfs /var/lib; mkdir /var/lib/upper /var/lib/work
      mount -t overlay -o lowerdir=/etc,upperdir=/var/lib/upper,workdir=/var/lib/work overlay /etc
      rm -rf /etc/serf; mkdir /etc/serf`);
    /** Runs a command, and returns its output followed by its exit code. */
    const serf = (words: string, prefix = ""): Promise<string> =>
      machine.shell(`unset SERF_RPC_ADDR SERF_RPC_AUTH SERF_RPC_AUTH_FILE
        ${prefix} '${ourCommand()}' ${words} 2>&1 && echo 0 || echo $?`);
    return { machine, serf };
  }
  const [INIT, AGENT] = ["init -new 127.0.0.1", "agent -config-dir=/etc/serf -bind=127.0.0.1"];

  it("get files for the agent's user, and no agent starts after an interrupted run", async () => {
    const { machine, serf } = await openMachine();
    expect(await serf(INIT)).toMatch(/\/var\/lib\/serf does not exist.*\n1\n$/);
    expect(await machine.shell("ls /etc/serf")).toBe("");
    await machine.shell(`mkdir /var/lib/serf
      mount -t tmpfs -o ro,uid=999,gid=998 tmpfs /var/lib/serf`);

    expect(await serf(INIT)).toMatch(/create \/var\/lib\/serf\/keyring: read-only.*\n1\n$/);
    await machine.shell("mount -o remount,rw /var/lib/serf");
    expect(await serf(AGENT)).toMatch(/keyring: no such file[^]*\n1\n$/);
    expect(await serf(INIT)).toBe(
      "Created /var/lib/serf/keyring. Now start or restart the agent.\n0\n",
    );

    const listing = await machine.shell("stat -c '%n %u:%g %a' /etc/serf/* /var/lib/serf/*");
    expect(listing.trim().split("\n")).toEqual([
      "/etc/serf/00-init.json 0:998 640",
      "/etc/serf/read-token 0:998 640",
      "/etc/serf/services-token 0:998 640",
      "/etc/serf/token 0:998 640",
      "/var/lib/serf/keyring 999:998 600",
    ]);
  });

  it("get a services token that serf-drain@ can read if the agent runs as root", async () => {
    const { machine, serf } = await openMachine();
    await machine.shell("mkdir /var/lib/serf; chgrp 998 /etc/serf");

    await serf(INIT);

    const listing = await machine.shell("stat -c '%n %u:%g %a' /etc/serf/* /var/lib/serf/*");
    expect(listing.trim().split("\n")).toEqual([
      "/etc/serf/00-init.json 0:0 600",
      "/etc/serf/read-token 0:0 600",
      "/etc/serf/services-token 0:998 640",
      "/etc/serf/token 0:0 600",
      "/var/lib/serf/keyring 0:0 600",
    ]);
  });

  it("give commands their token, but only for a listener of the agent's user", async () => {
    const { machine, serf } = await openMachine();
    await machine.shell("mkdir /var/lib/serf");
    await serf(INIT);
    await machine.start(ourCommand(), ...AGENT.split(" ")).sees("Log data will now stream in");

    expect(await serf("members")).toMatch(/ alive *\n0\n$/);
    expect(await serf("config")).toMatch(/\n0\n$/);
    expect(await serf("members -rpc-auth=wrong")).toContain("Invalid authentication token");
    expect(await serf("members -rpc-addr=localhost:7373")).toContain("Authentication required");
    expect(await serf("dns -dns-addr=127.0.0.1:0", "timeout 60")).toMatch(
      /^(?![^]*sudo)[^]*Authentication required/,
    );

    await machine.shell("chown 999 /var/lib/serf");
    expect(await serf("services")).toMatch(/Authentication required\n.*sudo/);
    // In this namespace, the two different users both appear as 65534.
    expect(await serf("members", "unshare --user")).toContain("Authentication required");
  });
});
