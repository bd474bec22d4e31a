/**
 * Tests the defaults of real agents that have no key or no token. The documentation ranges stand
 * for the internet, and exist only inside the tests' network namespaces.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { root } from "@x/test-support/recipe-cluster";
import { releasedProgram } from "@x/test-support/released-program";
import type { RunningProgram } from "@x/test-support/running-program";

const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const CAUSE_AND_CURE = /no encryption key.*public address.*encrypt_verify_incoming/s;
const [ours, reference] = [ourProgram(), referenceProgram() as Program];
const directory = mkdtempSync(join(tmpdir(), "safe-defaults-"));
afterAll(() => rmSync(directory, { recursive: true }));

function configFlag(name: string, settings: unknown): string {
  writeFileSync(join(directory, name), JSON.stringify(settings));
  return `-config-file=${join(directory, name)}`;
}

/** The setting that the security page prints. */
const CONSENT = configFlag(
  "consent.json",
  JSON.parse(
    /```json\n(.*verify_incoming.*)/.exec(
      readFileSync(join(root, "docs/operations/security.md"), "utf8"),
    )?.[1] ?? "",
  ),
);

class Host {
  readonly network: NetworkNamespace;

  private constructor(network: NetworkNamespace) {
    this.network = network;
  }

  /** Links two hosts, each of which has the given addresses and routes everything to the other. */
  static async pair(...addresses: [string[], string[]]): Promise<[Host, Host]> {
    const networks = [await NetworkNamespace.open(), await NetworkNamespace.open()] as const;
    onTestFinished(async () => void (await Promise.all(networks.map((each) => each.close()))));
    await networks[0].link(networks[1]);
    for (const [index, network] of networks.entries()) {
      for (const address of addresses[index] ?? [])
        await network.shell(
          `ip address add ${address} dev eth0 ${address.includes(":") ? "nodad" : ""}`,
        );
      await network.shell("ip route add default dev eth0");
      await until("a link", async () => (await network.shell("ip link")).includes("state UP"));
    }
    return [new Host(networks[0]), new Host(networks[1])];
  }

  start(args: readonly string[], { executable, words }: Program = ours): RunningProgram {
    return this.network.start(executable, ...words, ...args);
  }

  async agent(flags: readonly string[], program?: Program): Promise<RunningProgram> {
    const agent = this.start(["agent", ...flags], program);
    await agent.sees("EventMemberJoin");
    return agent;
  }

  /** Runs a command, and returns its output followed by its exit code. */
  async serf(...args: readonly string[]): Promise<string> {
    const command = this.start(args);
    const exitCode = await command.ends();
    return `${command.output}exit ${exitCode}`;
  }
}

const canRun = referenceProgram() !== undefined && canCreateNamespaces();

describe.skipIf(!canRun)("an agent without a key", () => {
  it("rejects joins at its public addresses, and the log, the joiner and both doctors say why", async () => {
    const [server, stranger] = await Host.pair(
      ["10.0.0.1/24", "203.0.113.1/24", "2001:db8::1/64"],
      ["203.0.113.66/24", "2001:db8::66/64"],
    );
    const agent = await server.agent(["-node=server"]);
    const joiner = await stranger.agent(["-bind=203.0.113.66", "-retry-join=203.0.113.1", CONSENT]);
    await joiner.sees(CAUSE_AND_CURE);

    expect(await stranger.serf("join", "[2001:db8::1]:7946")).toMatch(CAUSE_AND_CURE);
    await agent.sees(CAUSE_AND_CURE);
    expect(await server.serf("members")).toMatch(/^server .*\nexit 0$/);
    expect(await stranger.serf("doctor", "-format=json")).toContain('"public-source"');
    expect(await server.serf("doctor")).toMatch(/encrypt_verify_incoming.*exit 0$/s);
  });

  it("is diagnosed from both sides if a member sends from a public address", async () => {
    const [gateway, inside] = await Host.pair(["203.0.113.1/24", "10.0.0.1/24"], ["10.1.0.2/24"]);
    await gateway.agent(["-node=gateway", CONSENT]);
    await inside.agent(["-node=inside", "-join=10.0.0.1"]);

    const reports = await Promise.all(
      [gateway, inside].map((host) => host.serf("doctor", "-format=json")),
    );

    for (const report of reports) {
      expect(JSON.parse(report.replace(/exit \d$/, ""))).toMatchObject({
        findings: [{ kind: "public-source", member: "inside" }],
      });
    }
  });

  it("neither starts nor validates at a public address", async () => {
    const [host] = await Host.pair(["203.0.113.1/24"], []);

    for (const flag of ["-bind=203.0.113.1", "-advertise=203.0.113.1", "-iface=eth0"]) {
      for (const command of ["agent", "validate"])
        expect(await host.serf(command, flag)).toMatch(/public address.*encrypt_verify.*exit 1$/s);
      for (const cure of [CONSENT, `-encrypt=${KEY}`])
        expect(await host.serf("validate", flag, cure)).toMatch(/exit 0$/);
    }
  });

  it("is upgraded from 0.9.0 at a public address with the documented setting, and rolled back", async () => {
    const released = await releasedProgram("0.9.0");
    const hosts = await Host.pair(["203.0.113.1/24"], ["203.0.113.2/24"]);
    const flagsOf = (index: number): string[] => [
      `-node=n${index}`,
      `-bind=203.0.113.${index + 1}`,
      `-retry-join=203.0.113.${2 - index}`,
      `-snapshot=${join(directory, `snapshot-${index}`)}`,
      CONSENT,
    ];
    const agents = [
      await hosts[0].agent(flagsOf(0), released),
      await hosts[1].agent(flagsOf(1), released),
    ];

    for (const program of [ours, released]) {
      for (const [index, host] of hosts.entries()) {
        await agents[index]?.kill("SIGTERM");
        agents[index] = await host.agent(flagsOf(index), program);
        await until("both members acknowledge a query", async () =>
          (await host.serf("query", "-timeout=2s", "hello")).includes("Total Acks: 2"),
        );
        expect(agents[index].output).not.toContain("rejects public addresses");
      }
    }
  }, 240_000);
});

describe.skipIf(!canRun)("an agent with a key", () => {
  it("is reported by another member's doctor while it accepts plain text", async () => {
    const [host, other] = await Host.pair(["203.0.113.1/24"], ["203.0.113.2/24"]);
    await other.agent(["-node=lax", "-bind=203.0.113.2", `-encrypt=${KEY}`, CONSENT]);
    await host.agent(["-node=strict", `-encrypt=${KEY}`, "-join=203.0.113.2"]);
    await until("both are members", async () => (await host.serf("members")).includes("lax"));

    expect(await host.serf("doctor")).toMatch(
      /unencrypted messages are accepted by lax\..*exit 1$/s,
    );
    expect(await host.serf("keys", "-list")).toMatch(/lax .*unencrypted messages are accepted/);
  });

  it("without a token, gives keys only to local root, and nothing to public clients", async () => {
    const [host, other] = await Host.pair(
      ["10.0.0.1/24", "203.0.113.1/24"],
      ["10.0.0.2/24", "203.0.113.2/24"],
    );
    const agent = await host.agent([`-encrypt=${KEY}`, "-rpc-addr=[::]:7373"]);
    const asNobody = async (...args: string[]): Promise<string> => {
      const user = ["--reuid=65534", "--regid=65534", "--clear-groups"];
      const command = host.network.start("setpriv", ...user, reference.executable, ...args);
      await command.ends();
      return command.output;
    };

    for (const address of ["127.0.0.1", "[::1]", "[::ffff:127.0.0.1]", "10.0.0.1", "203.0.113.1"])
      expect(await host.serf("keys", "-list", `-rpc-addr=${address}:7373`)).toContain(KEY);
    expect(await asNobody("members")).toContain("alive");
    for (const step of ["-list", `-install=${"A".repeat(22)}==`]) {
      expect(await asNobody("keys", step)).toContain("only the agent's user and root");
      expect(await other.serf("keys", step, "-rpc-addr=10.0.0.1:7373")).toContain("rpc_auth_file");
    }
    expect(await host.serf("keys", "-list")).not.toContain("AAAA");
    expect(await other.serf("members", "-rpc-addr=10.0.0.1:7373")).toContain("alive");
    expect(await other.serf("members", "-rpc-addr=203.0.113.1:7373")).toMatch(
      /public addresses.*rpc_auth_file.*exit 1$/s,
    );
    await agent.sees(/Rejecting client 203\.0\.113\.2.*rpc_auth_file/);
  });

  it("as the user 65534 of a user namespace, does not take the host's users for itself", async () => {
    const [host] = await Host.pair(["10.0.0.1/24"], ["10.0.0.2/24"]);
    const words = ["--map-user=65534", "--map-group=65534", ours.executable, ...ours.words];
    await host.agent([`-encrypt=${KEY}`], { ...ours, executable: "unshare", words });
    const user = ["--reuid=4242", "--regid=4242", "--clear-groups"];

    const command = host.network.start("setpriv", ...user, reference.executable, "keys", "-list");

    expect(await command.ends()).toBe(1);
    expect(command.output).toMatch(/user namespace.*set rpc_auth_file/);
    expect(command.output).not.toContain(KEY);
  });
});

it.skipIf(!canRun)("an agent logs few lines while a stranger keeps knocking", async () => {
  const [host, stranger] = await Host.pair(["10.0.0.1/24", "203.0.113.1/24"], ["203.0.113.66/24"]);
  const agent = await host.agent(["-rpc-addr=0.0.0.0:7373"]);
  const knock = `const udp = require("node:dgram").createSocket("udp4");
    const knock = (port) => new Promise((done) =>
      require("node:net").connect(port, "203.0.113.1").on("error", done).on("close", done).resume().end("hello"));
    (async () => {
      for (let count = 0; count < 1000; count += 1) {
        udp.send("hello", 7946, "203.0.113.1");
        await Promise.all([7946, 7373].map(knock));
      }
      udp.close();
    })();`;
  const startMs = performance.now();

  await stranger.network.run(process.execPath, "-e", knock);
  await host.serf("event", "-coalesce=false", "done");
  await agent.sees("user-event: done");

  const windowCount = Math.ceil((performance.now() - startMs) / 10_000);
  expect(agent.output).toMatch(CAUSE_AND_CURE);
  expect(agent.output.match(/\[(?:WARN|ERR)\]|Accepted/g)?.length).toBeLessThan(100 * windowCount);
});

it.skipIf(!canRun)("serf ui ignores SIGUSR1", async () => {
  const [host] = await Host.pair(["10.0.0.1/24"], []);
  await host.agent([]);
  const ui = host.start(["ui"]);
  await ui.sees("/ui/");

  ui.signal("SIGUSR1");
  ui.signal("SIGHUP");

  await ui.sees("Reloaded");
  expect(await host.network.run("ss", "-ltn")).not.toContain(":9229");
  expect(await ui.kill("SIGINT")).toBe(0);
  expect(ui.output).not.toContain("Debugger");
});
