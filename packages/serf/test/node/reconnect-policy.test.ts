import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isFullSuite, workload } from "@x/test-support";
import { assert, beforeEach, describe, expect, it } from "vitest";
import { type RunningSerf, startSerf, type StartSerfOptions } from "@x/serf/node";
import { createTestNetwork, type SerfTestNetwork } from "@x/serf/testing";
import { encodeMessage } from "@x/swim/wire";

const MINUTE_MS = 60_000;
const MONTH_MS = 30 * 86_400_000;
const reconnectTimeoutMs = 5 * MINUTE_MS;
/**
 * The default member options. The probe and gossip intervals are long only to reduce the CPU time
 * of the simulation.
 */
const options = { reconnectTimeoutMs, swim: { probeIntervalMs: 2_000, gossipIntervalMs: 1_000 } };

let network: SerfTestNetwork;
let directory: string;

beforeEach(() => {
  network = createTestNetwork({ latencyMs: 1 });
  directory = mkdtempSync(join(tmpdir(), "reconnect-"));
  return async () => {
    await network.close();
    rmSync(directory, { recursive: true, force: true });
  };
});

function alive({ members }: RunningSerf): string {
  const names = members.filter(({ status }) => status === "alive").map(({ name }) => name);
  return names.sort().join();
}

function start(name: string, more: StartSerfOptions = {}): Promise<RunningSerf> {
  return network.start({ ...options, onRetryJoin() {}, ...more, name });
}

function startWithSnapshot(name: string, more: StartSerfOptions = {}): Promise<RunningSerf> {
  return start(name, { ...more, snapshotPath: join(directory, name) });
}

/**
 * Starts an unrelated member at the address of `host`, and returns whether another member contacts
 * it within four minutes.
 */
async function isContacted(host: string): Promise<boolean> {
  const transport = network.transport(host);
  await using unrelated = await startSerf({ ...options, name: "stranger", transport });
  await network.advance(4 * MINUTE_MS);
  return unrelated.members.length > 1;
}

/** Encodes an alive message on behalf of a process that is not running. */
function aliveClaim(node: string, incarnation: number, address: Uint8Array): Uint8Array {
  const description = { meta: new Uint8Array(0), versions: Uint8Array.of(1, 5, 2, 2, 5, 5) };
  return encodeMessage({ kind: "alive", node, incarnation, address, port: 7946, ...description });
}

async function restartAlone(): Promise<RunningSerf> {
  await start("gone");
  await (await startWithSnapshot("a", { join: "gone" })).close();
  network.crash("gone");
  return startWithSnapshot("a");
}

/**
 * One setup for each way in which a member can learn an address to reconnect to. Each setup returns
 * a member `a` that remembers the address of the host `gone`, where no process is running.
 */
const SOURCES: Record<string, () => Promise<RunningSerf>> = {
  async "a failed member"() {
    const [a] = await network.startCluster(["a", "b", "gone"], options);
    network.crash("gone");
    return a;
  },
  async "a seed that did not answer a join"() {
    await network.transport("gone").close();
    await start("b");
    return start("a", { join: ["b", "gone"] });
  },
  async "a member of the snapshot"() {
    await (await restartAlone()).close();
    await start("b");
    return startWithSnapshot("a", { join: "b" });
  },
  "a member of a lone member's snapshot": restartAlone,
};

describe.each(Object.entries(SOURCES))("the address of %s", (_, setUp) => {
  it("is contacted before the reconnect timeout", async () => {
    await setUp();
    await network.advance(MINUTE_MS);

    expect(await isContacted("gone")).toBe(true);
  });

  it("expires after the reconnect timeout", async () => {
    await setUp();
    await network.advance(reconnectTimeoutMs + MINUTE_MS);

    expect(await isContacted("gone")).toBe(false);
  });

  it.each([false, true])("expires at once on force-leave (prune: %s)", async (prune) => {
    const a = await setUp();
    await network.advance(MINUTE_MS);

    await network.until(a.forceLeave("gone", { prune }));

    expect(await isContacted("gone")).toBe(false);
  });
});

it.each([false, true])(
  "force-leave ends gossip to a member that has only just failed (prune: %s)",
  async (prune) => {
    const [a] = await network.startCluster(["a", "b", "gone"], options);
    network.crash("gone");
    await network.until(() => a.member("gone")?.status === "failed");
    await network.until(a.forceLeave("gone", { prune }));
    const transport = network.transport("gone");
    await using unrelated = await startSerf({ ...options, name: "stranger", transport });

    await start("new", { join: "a" });
    await network.advance(MINUTE_MS);

    expect(alive(unrelated)).toBe("stranger");
  },
);

it("an address that is removed from retryJoin is not contacted again", async () => {
  await network.transport("gone").close();
  await start("b");
  let seeds = ["b", "gone"];
  await start("a", { retryJoin: () => seeds });
  await network.advance(10_000);

  seeds = ["b"];

  expect(await isContacted("gone")).toBe(false);
});

describe("a restart", () => {
  it.each([
    ["failed", ["gone"]],
    ["failed", ["gone", "b"]],
    ["gone missing", ["gone", "b"]],
  ])("does not renew the expiry of a member that has %s (cluster: %j)", async (how, others) => {
    await network.startCluster(others, options);
    let a = await startWithSnapshot("a", { join: "gone" });
    network.crash("gone");
    if (how === "failed") await network.until(() => a.member("gone")?.status === "failed");

    for (let count = 0; count < 3; count += 1) {
      await a.close();
      a = await startWithSnapshot("a");
      expect(a.missingMembers?.map(({ name }) => name)).toContain("gone");
      await network.advance(2 * MINUTE_MS);
    }

    expect(await isContacted("gone")).toBe(false);
    await a.close();
    expect((await startWithSnapshot("a")).missingMembers).not.toContainEqual(
      expect.objectContaining({ name: "gone" }),
    );
  });

  it.each(["alive", "failed"])(
    "after a month reconnects to a member that was %s, even if it is unreachable at first",
    async (status) => {
      await start("b");
      const before = await startWithSnapshot("a", { join: "b" });
      network.crash("b");
      await network.until(() => before.member("b")?.status === status);
      await before.close();
      await network.advance(MONTH_MS);

      const a = await startWithSnapshot("a");
      await network.advance(MINUTE_MS);
      await start("b");

      await network.until(() => alive(a) === "a,b", { withinMs: 3 * MINUTE_MS });
    },
  );

  it("adds a timestamp once to failed members in a snapshot that has none", async () => {
    writeFileSync(join(directory, "a"), "# failed: web 1 198.18.0.9:7946\n");

    for (let count = 0; count < 2; count += 1) {
      await network.advance(1_000);
      await (await startWithSnapshot("a")).close();
    }

    expect(readFileSync(join(directory, "a"), "utf8").match(/^# absent.*/gm)).toEqual([
      "# absent: 1000 web 1",
    ]);
  });

  it("is accepted at once after millions of tag changes", async () => {
    const [a, old] = await network.startCluster(["a", "old"]);
    const { addressBytes, endpoint } = old.localMember;
    network.transport("past").sendDatagram(endpoint, aliveClaim("old", 5_000_000, addressBytes));
    await network.advance(5_000);
    await network.until(old.leave());
    await old.close();

    await network.start({ name: "old", join: "a" });

    await network.until(() => alive(a) === "a,old", { withinMs: 2_000 });
  });
});

describe("a peer that expired during the downtime", () => {
  /** Restarts `a` alone, a month after it saw `gone` fail. */
  async function restartAfterDowntime(more: StartSerfOptions = {}): Promise<RunningSerf> {
    await start("gone");
    const before = await startWithSnapshot("a", { join: "gone" });
    network.crash("gone");
    await network.until(() => before.member("gone")?.status === "failed");
    await before.close();
    await network.advance(MONTH_MS);
    return startWithSnapshot("a", more);
  }

  it.each([
    [15, true],
    [21, false],
  ])("is kept by a lone member for the reconnect timeout (minute %i)", async (minutes, isKept) => {
    await restartAfterDowntime({ reconnectTimeoutMs: 20 * MINUTE_MS });
    await network.advance(minutes * MINUTE_MS);

    expect(await isContacted("gone")).toBe(isKept);
  });

  it.each([
    { aloneMinutes: 0, laterMinutes: 6, isKept: true },
    { aloneMinutes: 19.9, laterMinutes: 6, isKept: true },
    { aloneMinutes: 0, laterMinutes: 10.5, isKept: false },
  ])(
    "is kept for ten minutes after the first contact (%j)",
    async ({ aloneMinutes, laterMinutes, isKept }) => {
      await restartAfterDowntime({ reconnectTimeoutMs: 20 * MINUTE_MS });
      await network.advance(aloneMinutes * MINUTE_MS);
      await start("b", { join: "a" });
      await network.advance(laterMinutes * MINUTE_MS);

      expect(await isContacted("gone")).toBe(isKept);
    },
  );

  it.runIf(isFullSuite())("is tried even among hundreds of dead peers", async () => {
    const rack = [await start("x"), await start("y"), await start("z")];
    const peers = [
      ...Array.from({ length: 300 }, (_, index) => [`spot-${index}`, `198.19.0.1:${index + 1}`]),
      ...rack.map(({ localMember: { name, endpoint } }) => [name, `${endpoint.address}:7946`]),
    ];
    const lines = peers.map(([name, at]) => `# failed: ${name} ${at}\n# absent: 0 ${name}\n`);
    await network.advance(reconnectTimeoutMs + MINUTE_MS);
    const { address } = (await start("b")).localMember.endpoint;
    writeFileSync(join(directory, "a"), `alive: b ${address}:7946\n${lines.join("")}`);

    const a = await startWithSnapshot("a");
    await network.advance(reconnectTimeoutMs + MINUTE_MS);

    expect(alive(a)).toBe("a,b,x,y,z");
    expect(a.missingMembers).toEqual([]);
  });

  it("gets no second grace period after a restart", async () => {
    const a = await restartAfterDowntime();
    await start("b", { join: "a" });
    await network.advance(4 * MINUTE_MS);
    await a.close();
    await network.advance(2 * MINUTE_MS);
    await startWithSnapshot("a");

    expect(await isContacted("gone")).toBe(false);
  });
});

it.runIf(isFullSuite())("a partition heals quickly among hundreds of failed members", async () => {
  const members = await network.startCluster(["a", "b", "c"], { swim: options.swim });
  const past = network.transport("past");
  for (let index = 0; index < 300; index += 1) {
    const node = `spot-${index}`;
    const death = encodeMessage({ kind: "dead", incarnation: 1, node, from: "past" });
    for (const bytes of [aliveClaim(node, 1, Uint8Array.of(198, 19, index >> 8, index)), death]) {
      for (const { localMember } of members) past.sendDatagram(localMember.endpoint, bytes);
      await network.advance(2);
    }
  }
  await network.advance(MINUTE_MS);
  network.partition(["c"]);
  await network.advance(3 * MINUTE_MS);
  expect(members[0].stats()["failed"]).toBe("301");

  network.heal();

  await network.until(() => members.every((each) => alive(each) === "a,b,c"), {
    withinMs: 2 * MINUTE_MS,
  });
});

describe("a DNS name with many addresses", () => {
  const hosts = Array.from({ length: 24 }, (_, index) => `pod-${index}`);

  /** Starts a member whose DNS resolver maps the name `pods` to the addresses of all `hosts`. */
  function startPod(name: string, more: StartSerfOptions): Promise<RunningSerf> {
    const transport = network.transport(name);
    const { simulation } = transport;
    assert(simulation !== undefined);
    const resolve = (text: string) =>
      (text === "pods" ? hosts : [text])
        .flatMap((host) => simulation.resolve(host))
        .map((target) => ({ ...target, text }));
    Object.defineProperty(transport, "simulation", { value: { ...simulation, resolve } });
    return startSerf({ ...options, ...more, name, transport });
  }

  it("is sampled at random by retryJoin, and contacted in full by join", async () => {
    await network.startCluster(hosts, options);
    const samples: string[][] = [];
    const retry: StartSerfOptions = {
      retryJoin: "pods",
      onRetryJoin: (outcomes) => samples.push(outcomes.map(({ address }) => address)),
    };

    await using first = await startPod("first", retry);
    await using second = await startPod("second", retry);
    await network.until(() => samples.length === 2);

    for (const { length } of samples) expect(length >= 3 && length <= 10).toBe(true);
    expect(samples[0]).not.toEqual(samples[1]);
    expect(first.members.length).toBeGreaterThan(hosts.length);
    expect(await network.until(second.join("pods"))).toBe(hosts.length);
  });

  it("is also sampled when a member that has lost its peers retries the join", async () => {
    await network.startCluster(hosts, options);
    await start("seed");
    let [seeds, count] = [["seed"], 0];
    await using pod = await startPod("lone", {
      retryJoin: () => seeds,
      onRetryJoin: (outcomes) => (count = outcomes.length),
    });
    await network.until(() => alive(pod) === "lone,seed");
    network.crash("seed");
    await network.until(() => alive(pod) === "lone");

    seeds = ["pods"];
    await network.until(() => count > 1);

    expect(count).toBeLessThanOrEqual(10);
  });

  it("is tried in full if too few addresses respond", async () => {
    for (const host of hosts) await network.transport(host).close();
    for (const host of ["pod-3", "pod-23"]) await start(host);

    await using pod = await startPod("new", { retryJoin: "pods" });

    await network.until(() => alive(pod) === "new,pod-23,pod-3", { withinMs: 1_000 });
  });
});

describe("a machine that moves to another cluster with its snapshot", () => {
  it("reports a cluster merge, unlike a cluster that restarts while partitioned", async () => {
    const merges: unknown[] = [];
    const watching: StartSerfOptions = {
      rejoinAfterLeave: true,
      onReport: (report) =>
        void (report.kind === "clusters-merged" && merges.push(report.names.toSorted())),
    };
    const names = ["t1", "t2", "t3", "t4", "moved"];
    const startAll = async (more: StartSerfOptions): Promise<RunningSerf[]> => {
      const members = [];
      for (const name of names)
        members.push(await startWithSnapshot(name, { ...watching, ...more }));
      await network.advance(5_000);
      return members;
    };
    await network.startCluster(["p1", "p2"], options);
    await Promise.all((await startAll({ join: "t1" })).map((member) => member.close()));
    network.partition(["t1", "t2"]);
    const moved = (await startAll({})).at(-1);
    assert(moved !== undefined);
    network.heal();
    await network.advance(MINUTE_MS);
    expect([alive(moved), merges]).toEqual(["moved,t1,t2,t3,t4", []]);
    await network.until(moved.leave());
    await moved.close();

    await startWithSnapshot("moved", { ...watching, retryJoin: "p1" });
    await network.advance(5_000);

    expect(merges).toContainEqual(["p1", "p2"]);
  });

  it.each(workload({ local: [20], full: [20, 600] }))(
    "runs every query of the new cluster after %i queries in the old cluster",
    async (queryCount) => {
      const young = await network.startCluster(["a", "b", "c", "d", "e"]);
      const before = await startWithSnapshot("moved");
      for (let count = 0; count < queryCount; count += 1) {
        before.query("old", undefined, { timeoutMs: 1 });
        await network.advance(2);
      }
      await network.until(before.leave());
      await before.close();

      const ran: string[] = [];
      await startWithSnapshot("moved", {
        join: "a",
        onEvent: (event) => void (event.kind === "query" && ran.push(event.name)),
      });
      await network.advance(500);
      for (const member of young) member.query(member.localMember.name);
      await network.advance(2_000);

      expect(ran.sort()).toEqual(["a", "b", "c", "d", "e"]);
    },
  );
});
