/**
 * The model and the commands of a history. A command starts its calls without awaiting them, so calls
 * overlap until a later command lets time pass.
 */
import * as fc from "fast-check";
import { expect } from "vitest";
import type { Application, Platform } from "./application.ts";

/** What the commands so far imply about one run of an application. */
interface ModelRun {
  /** `leaving` lasts from a call of `leave` until a join undoes it or the member is closed. */
  phase: "running" | "leaving" | "stopping" | "closed";
  /** The latest metadata or tag. */
  text: string;
  /** The hosts that this member must find again after an outage, without another join. */
  readonly remembered: Set<number>;
  /** The peers that must see this member's leave as a leave, and not as a failure. */
  witnesses: ModelRun[];
  /** The user events that witnesses must deliver, unless the leave reports them as unsent. */
  owedEvents: string[];
  leaveCount: number;
}

export interface Model {
  readonly runs: ModelRun[];
  readonly hasSnapshots: boolean;
  /** Whether the network has had no fault since the cluster last converged. */
  isCalm: boolean;
  /** When a member last joined, or closed without a leave. */
  changedMs: number;
  /** Makes each text and event name unique. */
  serial: number;
}

export interface Cluster {
  readonly platform: Platform;
  /** The latest run on each host. */
  readonly apps: Application[];
  readonly violations: string[];
  start(index: number, text: string): Promise<Application>;
}

type Command = fc.AsyncCommand<Model, Cluster>;

/** One host, in both the model and the real cluster. */
interface Subject {
  readonly index: number;
  readonly run: ModelRun;
  readonly app: Application;
  readonly model: Model;
  readonly cluster: Cluster;
}

export function modelRun(text: string, remembered: Iterable<number>): ModelRun {
  const history = { witnesses: [], owedEvents: [], leaveCount: 0 };
  return { phase: "running", text, remembered: new Set(remembered), ...history };
}

function subjects(model: Model, cluster: Cluster): Subject[] {
  return cluster.apps.map((app, index) => {
    const run = model.runs[index] as ModelRun;
    return { index, run, app, model, cluster };
  });
}

function command(title: string, run: (model: Model, cluster: Cluster) => unknown): Command {
  return {
    check: () => true,
    async run(model, cluster) {
      await run(model, cluster);
      expect(cluster.violations).toEqual([]);
    },
    toString: () => title,
  };
}

function sees({ app }: Subject, { app: peer, run }: Subject): boolean {
  const { name } = peer.host;
  return app.member.stateOf(name) === "alive" && app.member.textOf(name) === run.text;
}

function nowMs({ cluster }: Subject): number {
  return cluster.platform.network?.clock.nowMs() ?? 0;
}

/** Whether the cluster has been undisturbed for long enough that a guarantee applies. */
function isSettled(self: Subject, guarantee: "leave" | "event"): boolean {
  const { cluster, model } = self;
  return model.isCalm && nowMs(self) - model.changedMs >= cluster.platform.settleMs[guarantee];
}

/** Records a join or an abrupt end. Events may now be lost with the only peer that has them. */
function noteChange(self: Subject): void {
  self.model.changedMs = nowMs(self);
  for (const run of self.model.runs) run.owedEvents = [];
}

/** Records a call of `leave`. Afterwards, it is up to the member to return. */
function noteLeave(self: Subject): void {
  const { cluster, index, model, run } = self;
  if (run.phase === "closed") return;
  if (run.phase === "running") {
    const peers = isSettled(self, "leave") ? subjects(model, cluster) : [];
    for (const { failed } of cluster.apps) failed.delete(self.app.host.name);
    run.witnesses = peers
      .filter((peer) => peer.index !== index && sees(peer, self) && sees(self, peer))
      .map((peer) => peer.run);
    run.phase = "leaving";
  }
  run.leaveCount += 1;
  run.remembered.clear();
  for (const other of model.runs) other.remembered.delete(index);
}

async function join(self: Subject, seed: Subject): Promise<void> {
  const { app, cluster, run } = self;
  if (run.phase === "leaving" && cluster.platform.joinUndoesLeave) run.phase = "running";
  const leaveCount = (): number => run.leaveCount + seed.run.leaveCount;
  const before = leaveCount();
  const wasRunning = seed.run.phase === "running";
  noteChange(self);
  const hasJoined = await app.join(seed.app.member.address);
  const isRunning = [run, seed.run].every(({ phase }) => phase === "running");
  if (hasJoined && wasRunning && isRunning && leaveCount() === before)
    run.remembered.add(seed.index);
}

/** The documented signal handler. */
function shutDown(self: Subject): void {
  const { app, run } = self;
  noteLeave(self);
  if (run.phase !== "closed") run.phase = "stopping";
  void app.leave().then(() => {
    run.phase = "closed";
    return app.close();
  });
}

function announce(self: Subject): void {
  const { app, model, run } = self;
  const name = `event-${(model.serial += 1)}`;
  if (app.member.announce !== undefined && run.phase === "running" && isSettled(self, "event"))
    run.owedEvents.push(name);
  app.announce(name);
}

function crash(self: Subject): Promise<void> {
  const { app, cluster, run } = self;
  noteChange(self);
  run.phase = "closed";
  cluster.platform.network?.crash(app.host.name);
  return app.close();
}

/** The calls and faults that concern one host. `other` is a second, possibly identical, host. */
const ACTIONS: Record<string, (self: Subject, other: Subject) => Promise<void> | void> = {
  join: (self, other) => void (self.run.phase === "stopping" || join(self, other)),
  leave(self) {
    noteLeave(self);
    void self.app.leave();
  },
  abortedLeave(self) {
    const controller = new AbortController();
    noteLeave(self);
    void self.app.leave(controller.signal);
    controller.abort();
  },
  shutDown,
  close(self) {
    noteChange(self);
    self.run.phase = "closed";
    void self.app.close();
  },
  crash: (self) => void crash(self),
  describe({ app, model, run }) {
    run.text = `text-${(model.serial += 1)}`;
    app.describe(run.text);
  },
  announce,
  async restart(self, other) {
    const { cluster, index, model } = self;
    await crash(self);
    // A member with a snapshot needs no seed, unless it has left.
    const remembered = model.hasSnapshots ? self.run.remembered : new Set<number>();
    const run = modelRun(`text-${(model.serial += 1)}`, remembered);
    model.runs[index] = run;
    const app = await cluster.start(index, run.text);
    if (remembered.size === 0) void join({ ...self, run, app }, other);
  },
};

function noteFault(model: Model): void {
  model.isCalm = false;
  for (const run of model.runs) run.witnesses = [];
}

/** Lists the guarantees that do not hold yet, of those that must hold eventually. */
function unmetGuarantees(model: Model, cluster: Cluster): string[] {
  const all = subjects(model, cluster);
  const running = all.filter(({ run }) => run.phase === "running");
  const unmet = all.flatMap(({ app }) => (app.pendingCount > 0 ? `${app.host.name} waits` : []));
  for (const self of running) {
    // A `Set` iterator also visits new entries, so this finds the whole connected component.
    const connected = new Set([self]);
    for (const { index, run } of connected) {
      for (const peer of running)
        if (run.remembered.has(peer.index) || peer.run.remembered.has(index)) connected.add(peer);
    }
    for (const peer of all) {
      const { name } = peer.app.host;
      const [listed, heard] = [self.app.member.stateOf(name), self.app.states.get(name)];
      const mustBeGone = peer.run.phase === "closed" && cluster.platform.network !== undefined;
      const mustBeLeft = peer.app.hasLeft && peer.run.witnesses.includes(self.run);
      const rules = {
        "is not connected to": connected.has(peer) && !sees(self, peer),
        "still lists": mustBeGone && listed === "alive",
        "missed the leave of": mustBeLeft && heard !== "left",
        "saw a failure in the leave of": mustBeLeft && self.app.failed.has(name),
        "missed a user event of":
          mustBeLeft &&
          !peer.app.hasUnsent &&
          !peer.run.owedEvents.every((event) => self.app.host.delivered.has(event)),
        "missed an event about":
          listed !== "leaving" && (listed === "alive") !== (heard === "alive"),
      };
      for (const [text, isBroken] of Object.entries(rules))
        if (isBroken) unmet.push(`${self.app.host.name} ${text} ${name} (${listed}, ${heard})`);
    }
  }
  return unmet;
}

/** Ends all network faults, and waits until every call has settled and the cluster has converged. */
export const recover: Command = command("recover", expectRecovery);

async function expectRecovery(model: Model, cluster: Cluster): Promise<void> {
  const { platform } = cluster;
  if (platform.network !== undefined) {
    platform.network.heal();
    platform.network.lossRatio = 0;
  }
  // Assert on the last poll. A worker thread may change its members again before a second look,
  // while the event about that change is still on its way.
  let unmet = unmetGuarantees(model, cluster);
  const hasRecovered = (): boolean => (unmet = unmetGuarantees(model, cluster)).length === 0;
  // Ignore a timeout, because the assertion below says what is missing.
  await platform.until(hasRecovered).catch(() => {});
  expect(unmet).toEqual([]);
  // False suspicions from before the recovery may still be spreading.
  if (!model.isCalm) await platform.network?.advance(60_000);
  model.isCalm = true;
}

/** The commands that make calls, and that crash and restart applications. */
export function hostCommands(hostCount: number): fc.Arbitrary<Command>[] {
  const host = fc.nat(hostCount - 1);
  // One Ctrl-C often delivers two signals, so any action may be doubled.
  const times = fc.constantFrom(1, 1, 2);
  return Object.entries(ACTIONS).map(([name, action]) =>
    fc.tuple(host, host, times).map(([index, other, count]) =>
      command(`${name}(${index}, ${other}) × ${count}`, async (model, cluster) => {
        for (let done = 0; done < count; done += 1) {
          const all = subjects(model, cluster);
          // Stay synchronous unless the action has to wait.
          const waiting = action(all[index] as Subject, all[other] as Subject);
          if (waiting !== undefined) await waiting;
        }
      }),
    ),
  );
}

export function advance(ms: number): Command {
  return command(`advance(${ms})`, (_, { platform }) => platform.network?.advance(ms));
}

export function lose(ratio: number): Command {
  return command(`lose(${ratio})`, (model, { platform: { network } }) => {
    noteFault(model);
    if (network !== undefined) network.lossRatio = ratio;
  });
}

/** Shuts down most hosts in quick succession. Some of them send an event first. */
export function scaleDowns(hostCount: number): fc.Arbitrary<Command> {
  const hosts = Array.from({ length: hostCount }, (_, index) => index);
  const counts = { minLength: Math.max(1, hostCount - 2), maxLength: hostCount - 1 };
  return fc
    .tuple(fc.shuffledSubarray(hosts, counts), fc.subarray(hosts), fc.constantFrom(0, 3, 30))
    .map(([leavers, senders, gapMs]) => {
      const title = `scaleDown([${leavers.join()}], [${senders.join()}], ${gapMs})`;
      return command(title, async (model, cluster) => {
        for (const index of leavers) {
          const self = subjects(model, cluster)[index] as Subject;
          if (senders.includes(index)) announce(self);
          shutDown(self);
          await cluster.platform.network?.advance(gapMs);
        }
      });
    });
}

/** The commands that need a test network. */
export function networkCommands(hostCount: number): fc.Arbitrary<Command>[] {
  const pause = (...durations: number[]) => fc.constantFrom(...durations).map(advance);
  const outage = fc
    .tuple(
      fc.uniqueArray(fc.nat(hostCount - 1), { minLength: 1, maxLength: hostCount - 1 }),
      fc.constantFrom(0, 15_000, 100_000, 600_000),
    )
    .map(([side, ms]) =>
      command(`partition([${side.join()}], ${ms})`, (model, { apps, platform }) => {
        noteFault(model);
        platform.network?.partition(side.flatMap((index) => apps[index]?.host.name ?? []));
        return platform.network?.advance(ms);
      }),
    );
  const loss = fc.constantFrom(0.1, 0.4, 1).map(lose);
  const pauses = [pause(0, 1, 3, 50), pause(300, 1_000), pause(5_000, 45_000)];
  return [...pauses, outage, outage, loss, scaleDowns(hostCount)];
}
