/** Tests agent startup on IPv6-only and container hosts, and before the network link or DNS is available. */
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { canRunPods, type PodProcess, PodNetwork } from "../../src/pod-network.ts";
import { ourProgram } from "@x/test-support/programs";

const KEY = "-encrypt=5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";

/** Adds an interface like Docker's bridge while a container runs. Its subnet is the largest. */
const BRIDGE = `ip link add docker0 type veth peer name guest
  ip addr add 172.17.0.1/12 dev docker0
  ip link set docker0 up
  ip link set guest up`;

const canRun = await canRunPods();

function waitForOutput({ output }: PodProcess, text: string): Promise<void> {
  return expect.poll(output, { timeout: 30_000 }).toContain(text);
}

describe.skipIf(!canRun)("an agent", () => {
  it("advertises a global IPv6 address by default only if encryption is enabled", async () => {
    await using network = await PodNetwork.start("IPv6");
    const [first, second] = [await network.addPod(1), await network.addPod(2)];

    const plain = first.start(ourProgram(), ["agent"]);
    expect(await plain.ended).toBe(1);
    const seed = first.start(ourProgram(), ["agent", "-node=a", KEY]);
    second.start(ourProgram(), [
      "agent",
      "-node=b",
      KEY,
      "-retry-join=[2001:db8::1]",
      "-retry-interval=1s",
    ]);

    await waitForOutput(plain, "No private IP address found");
    await waitForOutput(seed, "EventMemberJoin: b 2001:db8::2");
  });

  it("starts while its link is down, and joins when the link comes up", async () => {
    await using network = await PodNetwork.start("IPv4");
    const pods = [await network.addPod(1), await network.addPod(2)];
    const link = (state: string): Promise<string> =>
      network.switch.shell(pods.map(({ pid }) => `ip link set pod${pid} ${state}`).join("\n"));
    const seeds = ["-retry-join=10.77.0.1", "-retry-join=10.77.0.2", "-retry-interval=1s"];
    await link("down");

    const [named, usual] = pods.map((pod, index) =>
      pod.start(ourProgram(), [
        "agent",
        `-node=n${index}`,
        ...seeds,
        ...(index === 0 ? ["-iface=eth0"] : []),
      ]),
    ) as [PodProcess, PodProcess];
    await waitForOutput(named, "Using interface 'eth0' address '10.77.0.1'");
    await waitForOutput(usual, "the join reached only this agent itself");
    await link("up");

    await waitForOutput(named, "EventMemberJoin: n1 10.77.0.2");
  });

  it.each(["up", "down"])(
    "prefers a link that is %s to a running container's bridge",
    async (state) => {
      await using network = await PodNetwork.start("IPv4");
      const pod = await network.addPod(1);
      await pod.shell(`${BRIDGE}\nip route flush exact 0.0.0.0/0`);
      await network.switch.shell(`ip link set pod${pod.pid} ${state}`);
      await expect.poll(() => pod.shell("ip link show docker0")).toContain("state UP");
      await expect
        .poll(() => pod.shell("ip link show eth0"))
        .toMatch(state === "up" ? /state UP/ : /DOWN/);

      await waitForOutput(
        pod.start(ourProgram(), ["agent", "-node=a"]),
        "EventMemberJoin: a 10.77.0.1",
      );
    },
  );

  it("warns once, and runs health checks against the bridge, if it has to advertise the bridge", async () => {
    await using network = await PodNetwork.start("IPv6");
    const pod = await network.addPod(1);
    await pod.shell(BRIDGE);
    await expect.poll(() => pod.shell("ip link show docker0")).toContain("state UP");

    const agent = pod.start(ourProgram(), ["agent", "-node=a", "-service=web:8080:/health"]);

    await waitForOutput(agent, "EventMemberJoin: a 172.17.0.1");
    await waitForOutput(agent, "http://172.17.0.1:8080/health");
    expect(agent.output().match(/\[WARN\].* the bridge docker0/g)).toHaveLength(1);
  });

  it.each([
    [["-bind=192.168.130.7"], "192.168.130.7"],
    [[], "10.77.0.1"],
  ])("with an alias, -iface=eth0 and %j, uses %s", async (flags, address) => {
    await using network = await PodNetwork.start("IPv4");
    const pod = await network.addPod(1);
    await pod.shell("ip addr add 192.168.130.7/17 dev eth0 label eth0:1");
    await expect.poll(() => pod.shell("ip link show eth0")).toContain("state UP");

    const agent = pod.start(ourProgram(), ["agent", "-node=a", "-iface=eth0", ...flags]);

    await waitForOutput(agent, `EventMemberJoin: a ${address}`);
  });

  it("resolves an SRV name with search domains that were added to resolv.conf after startup", async () => {
    const record =
      "--srv-host=_gossip._tcp.serf.prod.svc.cluster.local,serf-0.serf.prod.svc.cluster.local,7946";
    await using network = await PodNetwork.start("IPv4", [record]);
    network.publish({ "serf-0.serf.prod.svc.cluster.local": [1] });
    const resolvers = readFileSync(network.resolverFile);
    writeFileSync(network.resolverFile, "nameserver 127.0.0.1\n");
    (await network.addPod(1)).start(ourProgram(), ["agent", "-node=seed"]);
    const flags = ["-node=late", "-retry-join=_gossip._tcp.serf", "-retry-interval=1s"];
    const late = (await network.addPod(2)).start(ourProgram(), ["agent", ...flags]);
    await waitForOutput(late, "Join failed");

    writeFileSync(network.resolverFile, resolvers);

    await waitForOutput(late, "EventMemberJoin: seed 10.77.0.1");
  });
});
