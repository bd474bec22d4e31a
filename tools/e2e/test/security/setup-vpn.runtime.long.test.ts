/** Runs `serf init` on machines that have a LAN with the default route, and a VPN. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourCommand } from "@x/test-support/programs";
import { describe, expect, it, onTestFinished } from "vitest";

const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";

/** Returns a script that adds an interface which leads to no other machine. */
const addInterface = (name: string, address: string): string =>
  `ip link add ${name} up type veth peer name ${name}-end; ip link set ${name}-end up
  ip addr add ${address} dev ${name}`;

/** Creates a machine at 192.168.N.10 on a LAN of its own. */
async function openMachine(number: number) {
  const network = await NetworkNamespace.open();
  const directory = mkdtempSync(join(tmpdir(), "setup-vpn-"));
  onTestFinished(async () => {
    await network.close();
    rmSync(directory, { recursive: true });
  });
  await network.shell(`${addInterface("lan0", `192.168.${number}.10/24`)}
    ip route add default via 192.168.${number}.1`);
  const path = (name: string): string => join(directory, name);
  const serf = (...words: string[]): Promise<string> => network.run(ourCommand(), ...words);
  return {
    network,
    path,
    init: (...seeds: string[]): Promise<string> => {
      const invitation = { retry_join: seeds, keyring: [KEY], http_read_token: "r".repeat(16) };
      writeFileSync(path("invitation"), JSON.stringify(invitation));
      return serf("init", `-dir=${directory}`, `-invitation=${path("invitation")}`);
    },
    chosen: (): unknown => JSON.parse(readFileSync(path("00-init.json"), "utf8")).interface,
    start: (...flags: string[]) =>
      network
        .start(ourCommand(), "agent", `-node=m${number}`, `-config-dir=${directory}`, ...flags)
        .sees("Log data will now stream in"),
    members: (): Promise<string> => serf("members", `-rpc-auth-file=${path("token")}`),
  };
}

/** Creates two machines that share only `eth0`, their VPN, at 100.64.0.N and fd00::N. */
async function openSites() {
  const machines = [await openMachine(1), await openMachine(2)] as const;
  await machines[0].network.link(machines[1].network);
  for (const [index, { network }] of machines.entries()) {
    await network.shell(`ip addr add 100.64.0.${index + 1}/10 dev eth0
      ip addr add fd00::${index + 1}/64 dev eth0 nodad`);
  }
  return machines;
}

describe.runIf(canCreateNamespaces())("serf init with a VPN", () => {
  it("forms a cluster of two sites, also if an address changes before the start", async () => {
    const [a, b] = await openSites();

    expect(await a.init("100.64.0.1")).toContain(". Set interface to eth0 (100.64.0.1), ");
    await a.start();
    expect(await b.init("100.64.0.1")).toContain(". Set interface to eth0 (100.64.0.2), ");
    await b.network.shell("ip -4 addr flush dev eth0; ip addr add 100.64.0.77/10 dev eth0");
    await b.start();

    await until("b has joined", async () => /100\.64\.0\.77:7946 +alive/.test(await a.members()));
    expect(await b.members()).not.toContain("192.168.");
    expect(await b.init("100.64.0.1")).toBe("Already configured.\n");
  });

  it("leaves the choice to the agent if the members advertise another network", async () => {
    const [a, b] = await openSites();
    await a.init("100.64.0.1");
    await a.start("-advertise=192.168.1.10");

    expect(await b.init("100.64.0.1")).not.toContain("interface");

    expect(b.chosen()).toBeUndefined();
  });

  it("also chooses for a machine that has kept its keyring", async () => {
    const [a] = await openSites();
    writeFileSync(a.path("keyring"), JSON.stringify([KEY]));

    await a.init("100.64.0.2");

    expect(a.chosen()).toBe("eth0");
  });

  it.each([
    ["the VPN for seeds of both address families", ["100.64.0.2", "[fd00::2]"], "eth0"],
    ["the VPN despite a loopback seed", ["127.0.1.1", "100.64.0.2"], "eth0"],
    ["the VPN despite a seed without a route", ["[fd11::2]", "100.64.0.2"], "eth0"],
    ["nothing for seeds on the LAN", ["192.168.1.10"], undefined],
    ["nothing for seeds on both networks", ["192.168.1.10", "100.64.0.2"], undefined],
    ["nothing if the agent would bind another address family", ["[fd00::2]"], undefined],
    ["no public interface", ["203.0.113.1"], undefined],
    ["no bridge of containers", ["172.17.0.1"], undefined],
  ])("chooses %s", async (_, seeds, expected) => {
    const [a] = await openSites();
    await a.network.shell(`${addInterface("wan0", "203.0.113.1/24")}
      ${addInterface("docker0", "172.17.0.1/16")}`);

    await a.init(...seeds);

    expect(a.chosen()).toBe(expected);
  });

  it.each([{ advertise: "192.168.1.10" }, { interface: "lan0" }, { bind: "192.168.1.10" }])(
    "keeps the operator's %o",
    async (settings) => {
      const [a] = await openSites();
      writeFileSync(a.path("site.json"), JSON.stringify(settings));

      await a.init("100.64.0.2");

      expect(a.chosen()).toBeUndefined();
    },
  );
});
