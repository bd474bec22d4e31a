/** Tests mixed clusters with blocked UDP, partial partitions and duplicate NAT addresses. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { afterAll, describe, it } from "vitest";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import type { RunningProgram } from "@x/test-support/running-program";

const KEY = "-encrypt=5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const TIME_LIMIT = { timeout: 180_000 };
const reference = referenceProgram();
const directory = mkdtempSync(join(tmpdir(), "poor-networks-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * A configuration file with so many instances that the service document is split into several pages
 * when it is relayed.
 */
const services = join(directory, "services.json");
const instances = Array.from({ length: 40 }, (_, index) => ({
  name: "web",
  id: `web-${index}`,
  port: 8_000 + index,
  tags: [`build-${(index * 2_654_435_761).toString(36)}`, index === 39 ? "last" : "other"],
}));
writeFileSync(services, JSON.stringify({ services: instances }));

function nameOf(number: number): string {
  return `ip-10-0-1-${number}.eu-west-1.compute.internal`;
}

function serf(program: Program, ...words: string[]): string[] {
  return [program.executable, ...program.words, ...words];
}

/**
 * Starts three agents. Agent 1 offers the services, agent 2 is HashiCorp Serf, and agent 3 serves
 * DNS.
 */
async function trio(network: NetworkNamespace, addressOf: (number: number) => string) {
  const start = (program: Program, number: number, ...flags: string[]): RunningProgram =>
    network.start(
      ...serf(program, "agent", KEY, `-node=${nameOf(number)}`, `-bind=${addressOf(number)}:7946`),
      `-rpc-addr=127.0.0.1:${7_370 + number}`,
      "-profile=local",
      `-event-handler=user=touch ${directory}/$SERF_USER_EVENT-${number}`,
      "-event-handler=query:where=echo here",
      ...(number === 2 ? [] : [`-retry-join=${addressOf(2)}`, "-retry-interval=1s"]),
      ...flags,
    );
  const agents = [
    start(reference as Program, 2),
    start(ourProgram(), 1, `-config-file=${services}`),
    start(ourProgram(), 3, "-dns-addr=127.0.0.1:8600"),
  ];
  for (const agent of agents) await agent.sees("Log data will now stream in");
  const at = (number: number, command: string, ...words: string[]): Promise<string> =>
    network.run(...serf(ourProgram(), command, `-rpc-addr=127.0.0.1:${7_370 + number}`, ...words));
  const dig = [
    "dig",
    "+short",
    "+tries=1",
    "@127.0.0.1",
    "-p",
    "8600",
    "last.web.service.serf",
    "SRV",
  ];
  const findsService = (): Promise<void> =>
    until(
      "DNS has the last instance",
      async () => (await network.run(...dig)).includes(" 8039 "),
      90_000,
    );
  return { at, findsService };
}

describe.skipIf(reference === undefined || !canCreateNamespaces()).concurrent("agents", () => {
  it(
    "deliver events, queries and services when UDP is blocked",
    TIME_LIMIT,
    async ({ expect, onTestFinished }) => {
      const network = await NetworkNamespace.open();
      onTestFinished(() => network.close());
      await network.shell(
        "nft 'table inet f { chain i { type filter hook input priority 0; udp dport 7946 drop; }; }'",
      );
      const { at, findsService } = await trio(network, (number) => `127.0.0.${number}`);
      await findsService();

      await at(1, "event", "-coalesce=false", "ours");
      await at(2, "event", "-coalesce=false", "theirs");

      const files = ["ours", "theirs"].flatMap((name) =>
        [1, 2, 3].map((number) => `${name}-${number}`),
      );
      await expect
        .poll(async () => (await network.run("ls", directory)).split("\n"), {
          timeout: 90_000,
          interval: 500,
        })
        .toEqual(expect.arrayContaining(files));
      expect(await at(3, "query", `-node=${nameOf(1)}`, "-timeout=20s", "where")).toContain(
        `Response from '${nameOf(1)}': here`,
      );
    },
  );

  it(
    "relay queries through a HashiCorp Serf agent when there is no direct path",
    TIME_LIMIT,
    async ({ expect, onTestFinished }) => {
      const network = await NetworkNamespace.open();
      onTestFinished(() => network.close());
      const rules = [
        "ip6 saddr fd77::1 ip6 daddr fd77::3 drop",
        "ip6 saddr fd77::3 ip6 daddr fd77::1 drop",
        // The rules above do not catch TCP. A connection to a local address uses that same address
        // as its source, so this rule has to match on the destination alone.
        "ip6 daddr { fd77::1, fd77::3 } tcp dport 7946 drop",
      ];
      await network.shell(`for n in 1 2 3; do ip address add fd77::$n/128 dev lo nodad; done
      nft 'table inet f { chain i { type filter hook input priority 0; ${rules.join("; ")}; }; }'`);
      const { at, findsService } = await trio(network, (number) => `[fd77::${number}]`);

      await findsService();

      expect(await at(3, "query", `-node=${nameOf(1)}`, "-timeout=20s", "where")).toContain(
        `Response from '${nameOf(1)}': here`,
      );
    },
  );

  it(
    "that advertise the same default address suggest a fix in the log and in serf doctor",
    TIME_LIMIT,
    async ({ expect, onTestFinished }) => {
      const machines = [await NetworkNamespace.open(), await NetworkNamespace.open()] as const;
      onTestFinished(
        async () => void (await Promise.all(machines.map((machine) => machine.close()))),
      );
      await machines[0].link(machines[1]);
      for (const [index, machine] of machines.entries()) {
        await machine.shell(`ip address add 192.168.56.${index + 1}/24 dev eth0
        ip link add nat type veth peer name host && ip link set host up && ip link set nat up
        ip address add 10.0.2.15/24 dev nat && ip route add default via 10.0.2.2`);
      }
      const start = (...flags: string[]) =>
        machines.map((machine, index) =>
          machine.start(
            ...serf(
              ourProgram(),
              "agent",
              `-node=${nameOf(index)}`,
              "-retry-join=192.168.56.1",
              "-retry-interval=1s",
              ...flags,
            ),
          ),
        );
      const doctor = (): Promise<string> =>
        machines[1].shell(`${serf(ourProgram(), "doctor").join(" ")} || true`);

      const confused = start();
      for (const agent of confused)
        await agent.sees(/WARN.* advertises 10\.0\.2\.15:7946, .*-advertise or -iface/);
      await confused[1]?.sees(`EventMemberFailed: ${nameOf(0)}`);
      expect(await doctor()).toMatch(
        /^1 problem.*the same address as this agent.*-advertise=ADDRESS.*-iface=NAME/s,
      );

      await Promise.all(confused.map((agent) => agent.kill()));
      await start("-iface=eth0")[1]?.sees(`EventMemberJoin: ${nameOf(0)} 192.168.56.1`);
      expect(await doctor()).toContain("No problems found among 2 members");
    },
  );
});
