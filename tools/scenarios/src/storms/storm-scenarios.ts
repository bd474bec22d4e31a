/**
 * Situations in which all members react to the same news. Each begins in a quiet cluster, and leaves it so.
 *
 * Read next: `instrumented-cluster.ts`, `service-consumers.ts`.
 */
import { encodeBase64, encodeSerfMessage } from "@x/serf/internal";
import { quantile } from "../measurements.ts";
import { type Readers, readNewDocument } from "./service-consumers.ts";
import type { Load, InstrumentedCluster } from "./instrumented-cluster.ts";

/** The load of a situation, and its own figures. */
export type Outcome<Figures> = Load & Figures;

/** News needs less than this to use up its transmissions. */
const QUIET_MS = 3_000;
/** The members of one rack. */
const RACK = 20;

/** One member sends an event. @returns when the last member has it, as the median of three. */
export function oneEvent(storm: InstrumentedCluster): Outcome<{ readonly lastMs: number }> {
  const { memberCount, names, simulation } = storm;
  const load = storm.watch();
  const times = names.slice(0, 3).map((sender) => {
    const sentMs = simulation.nowMs;
    const heardMs: number[] = [];
    storm.listener = (_, { kind }, nowMs) => void (kind === "user" && heardMs.push(nowMs));
    sendEvent(storm, sender, "deploy");
    simulation.runUntil(() => heardMs.length === memberCount, { withinMs: 600_000 });
    simulation.runFor(2_000);
    return Math.max(...heardMs) - sentMs;
  });
  return { ...load(), lastMs: quantile(times, 0.5) };
}

/** Every member acks a query, and answers it at once. */
export function queryToAll(
  storm: InstrumentedCluster,
): Outcome<{ readonly acks: number; readonly answers: number; readonly lastMs: number }> {
  const { simulation } = storm;
  const load = storm.watch();
  const askedMs = simulation.nowMs;
  const figures = { acks: 0, answers: 0, lastMs: Infinity };
  storm.listener = (name, event) => {
    if (event.kind === "query") event.respond(`${name}: load average 0.42`);
  };
  const listener = {
    handleAck: (): void => void (figures.acks += 1),
    handleResponse: (): void => void (figures.answers += 1),
    handleEnd: (): void => void (figures.lastMs = simulation.nowMs - askedMs),
  };
  storm.call(anyMember(storm), (serf, nowMs) =>
    serf.query("load", undefined, { ack: true }, listener, nowMs),
  );
  simulation.runUntil(() => figures.lastMs < Infinity, { withinMs: 60_000 });
  simulation.runFor(QUIET_MS);
  return { ...load(), ...figures };
}

/** The first step of a key rotation. */
export function installKey(
  storm: InstrumentedCluster,
): Outcome<{ readonly replies: number; readonly lastMs: number }> {
  const { simulation } = storm;
  const load = storm.watch();
  const askedMs = simulation.nowMs;
  const key = encodeBase64(new Uint8Array(32).fill(8));
  const figures = { replies: 0, lastMs: Infinity };
  storm.call(anyMember(storm), (serf, nowMs) =>
    serf.keys.install(key, {}, nowMs, ({ responseCount }) => {
      figures.replies = responseCount;
      figures.lastMs = simulation.nowMs - askedMs;
    }),
  );
  simulation.runUntil(() => figures.lastMs < Infinity, { withinMs: 60_000 });
  simulation.runFor(QUIET_MS);
  return { ...load(), ...figures };
}

/** One member announces a document that nobody has. @returns how many others have it after 2 s. */
export async function newDocument(storm: InstrumentedCluster): Promise<Outcome<Readers>> {
  const load = storm.watch();
  const readers = await readNewDocument(storm, anyMember(storm), 2_000);
  storm.simulation.runFor(QUIET_MS);
  return { ...load(), ...readers };
}

/** Every 5 s, eight more members change a tag, for 30 s. */
export function rollingDeploy(storm: InstrumentedCluster): Load {
  const load = storm.watch();
  for (let batch = 0; batch < 6; batch += 1) {
    for (const name of storm.names.slice(8 * batch, 8 * batch + 8)) {
      storm.cluster.setTags(name, { version: "2.4.1" });
    }
    storm.simulation.runFor(5_000);
  }
  return load();
}

/** A member joins. @returns what it sends in datagrams in its first 15 s. */
export function oneJoin(storm: InstrumentedCluster): Outcome<{ readonly gossipBytes: number }> {
  const { cluster, simulation } = storm;
  const load = storm.watch();
  cluster.add("newcomer");
  cluster.join("newcomer", anyMember(storm));
  simulation.runFor(15_000);
  return { ...load(), gossipBytes: simulation.traffic("newcomer").datagramBytesSent };
}

/**
 * Members send an event each in the same moment, as when they answer "deploy" with "done".
 *
 * @returns the most datagrams that the median member gets in 100 ms, and when all have all events.
 */
export function eventsAtOnce(
  storm: InstrumentedCluster,
  senderCount: number,
): Outcome<{ readonly peak: number; readonly lastMs: number }> {
  const { memberCount, names, simulation } = storm;
  const load = storm.watch();
  const sentMs = simulation.nowMs;
  const senders = names.slice(0, senderCount);
  let lackingCount = senders.length * memberCount;
  let lastMs = Infinity;
  storm.listener = (_, { kind }, nowMs) => {
    if (kind === "user" && (lackingCount -= 1) === 0) lastMs = nowMs - sentMs;
  };
  const meters = names.map((name) => ({ name, count: receivedBy(storm, name), peak: 0 }));
  for (const name of senders) sendEvent(storm, name, "done");
  const isOver = (): boolean =>
    simulation.nowMs - sentMs > 60_000 ||
    (lackingCount === 0 && names.every((name) => eventsWaiting(storm, name) === 0));
  while (!isOver()) {
    simulation.runFor(100);
    for (const meter of meters) {
      const count = receivedBy(storm, meter.name);
      meter.peak = Math.max(meter.peak, count - meter.count);
      meter.count = count;
    }
  }
  const peaks = meters.map(({ peak }) => peak);
  return { ...load(), peak: quantile(peaks, 0.5), lastMs };
}

/** A rack is cut off for 10 s. All run on, so every failure that is shown is wrong. */
export function shortPartition(storm: InstrumentedCluster): Load {
  const { names, simulation } = storm;
  const load = storm.watch();
  simulation.partition([names.slice(0, RACK)]).forMs(10_000);
  simulation.runFor(40_000);
  return load();
}

/**
 * Made-up members have each sent an event, and the cluster rests. What that costs depends on their number, and not on
 * that of the simulated members.
 */
export function restAfterSenders(
  storm: InstrumentedCluster,
  senderCount: number,
): Outcome<{ readonly bytesPerSecond: number; readonly lackingCount: number }> {
  const { memberCount, simulation } = storm;
  const random = simulation.randomFor("senders");
  const name = anyMember(storm);
  const self = { name, endpoint: storm.cluster.endpoint(name) };
  let lackingCount = senderCount * memberCount;
  storm.listener = (_, { kind }) => void (kind === "user" && (lackingCount -= 1));
  for (let sender = 0; sender < senderCount; sender += 1) {
    const event = encodeSerfMessage({
      kind: "user-event",
      lamportTime: BigInt(10 + sender),
      name: "done",
      payload: undefined,
      coalesce: false,
      serial: { run: 1 + Math.floor(random.between(0, 2 ** 40)), number: 1 },
    });
    storm.call(name, (serf, nowMs) => serf.swim.sendBestEffort(self, event, nowMs));
    simulation.runFor(10_000 / senderCount);
  }
  simulation.runFor(75_000);
  const load = storm.watch();
  simulation.runFor(60_000);
  return { ...load(), bytesPerSecond: load().bytes / memberCount / 60, lackingCount };
}

function anyMember({ names }: InstrumentedCluster): string {
  return names[names.length >> 1] ?? "";
}

function sendEvent(storm: InstrumentedCluster, sender: string, name: string): void {
  storm.call(sender, (serf, nowMs) => serf.userEvent(name, sender, { coalesce: false }, nowMs));
}

function eventsWaiting(storm: InstrumentedCluster, name: string): number {
  return storm.call(name, (serf) => serf.queueDepth("event"));
}

function receivedBy({ simulation }: InstrumentedCluster, name: string): number {
  const { datagramsOverflowed, datagramsReceived } = simulation.traffic(name);
  return datagramsReceived + datagramsOverflowed;
}
