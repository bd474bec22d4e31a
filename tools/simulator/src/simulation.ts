/**
 * Deterministic simulation testing: runs production protocol state machines (cores) in virtual time
 * on a simulated network. Every run is reproducible from its seed.
 *
 * Read next: `simulated-member.ts` (the driver of a core), `packet-network.ts` and
 * `stream-network.ts` (the network), `fault-plan.ts` (faults).
 */
import { latencySampler } from "./latency-model.ts";
import { LinkRules, type LinkRule, type Undo } from "./link-rules.ts";
import { AddressBook, type NetworkPort } from "./network-port.ts";
import { Outage } from "./outage.ts";
import { PacketNetwork, type World } from "./packet-network.ts";
import type { Directive, SimulatedCore } from "./protocol-core.ts";
import { SeededRandom } from "./seeded-random.ts";
import { SimulatedMember, type Input, type StepCause } from "./simulated-member.ts";
import { SimulationError, type SimulationErrorCode } from "./simulation-error.ts";
import type { Checker, MemberOptions, SimulationOptions, Step } from "./simulation-options.ts";
import { DEFAULT_SOCKET_BYTES } from "./socket-buffer.ts";
import { StreamNetwork } from "./stream-network.ts";
import { Timeline } from "./timeline.ts";
import { Traffic } from "./traffic-counters.ts";
import { textOf } from "./format-value.ts";
import { VirtualClock } from "./virtual-clock.ts";

/**
 * The default time to process one input. A real agent handles about ten small datagrams per
 * millisecond.
 */
const DEFAULT_INPUT_MS = 0.1;

/**
 * A simulated cluster.
 *
 * @typeParam Core - the type of each member's protocol state machine, which emits `Event`s and
 *   `Report`s.
 */
export class Simulation<Core extends SimulatedCore<Event, Report>, Event, Report> {
  readonly seed: number;
  readonly timeline: Timeline;
  readonly #options: SimulationOptions<Core, Event, Report>;
  readonly #random: SeededRandom;
  readonly #clock = new VirtualClock();
  readonly #rules: LinkRules;
  readonly #addresses = new AddressBook();
  readonly #packets: PacketNetwork;
  readonly #streams: StreamNetwork;
  readonly #members = new Map<string, SimulatedMember<Core, Event, Report>>();
  readonly #restarts = new Map<string, (nowMs: number) => Core>();
  readonly #departed = new Traffic();
  readonly #checkers: readonly Checker<Core>[];
  readonly #step: { -readonly [Key in keyof Step<Core>]: Step<Core>[Key] | undefined };
  #nextIndex = 0;

  constructor(options: SimulationOptions<Core, Event, Report>) {
    const { seed, network = {}, checkers = [] } = options;
    this.seed = seed;
    this.timeline = new Timeline(options.timeline);
    this.#options = options;
    this.#random = new SeededRandom(seed);
    this.#rules = new LinkRules(network);
    this.#checkers = checkers;
    this.#step = { name: undefined, core: undefined, cause: undefined, nowMs: undefined };
    const world: World = {
      clock: this.#clock,
      addresses: this.#addresses,
      rules: this.#rules,
      latency: latencySampler(network.latency ?? { kind: "constant", ms: 1 }),
      timeline: this.timeline,
    };
    this.#packets = new PacketNetwork(world, network);
    this.#streams = new StreamNetwork(world, network);
  }

  /** The virtual time since the start of the simulation, in ms. */
  get nowMs(): number {
    return this.#clock.nowMs;
  }

  /** The member names in insertion order, including crashed members but not removed members. */
  get names(): readonly string[] {
    return [...this.#members.keys()];
  }

  /** Returns an independent seeded generator for a core or workload. */
  randomFor(label: string): SeededRandom {
    return this.#random.fork(`for ${label}`);
  }

  /**
   * Adds a running member, and executes any directives that its core has already queued.
   *
   * @throws {RangeError} if the name or the endpoint is taken.
   */
  addMember(name: string, core: Core, options: MemberOptions<Core>): void {
    if (this.#members.has(name)) throw new RangeError(`there is a member ${name} already`);
    const index = this.#nextIndex;
    const member = new SimulatedMember<Core, Event, Report>({
      index,
      name,
      endpoint: options.endpoint,
      core,
      random: this.#random.fork(`packets of ${name}`),
      surroundings: {
        clock: this.#clock,
        perform: (port, directive) => this.#perform(port, directive),
        stepped: (port, cause, input) => this.#stepped(port, cause, input),
      },
      clockOffsetMs: options.clockOffsetMs ?? 0,
      receiveBufferBytes: this.#options.network?.socketBufferBytes ?? DEFAULT_SOCKET_BYTES,
      inputMs: this.#options.network?.inputMs ?? DEFAULT_INPUT_MS,
    });
    this.#addresses.attach(options.endpoint, member);
    this.#nextIndex += 1;
    this.#members.set(name, member);
    this.#rules.register(name, index);
    this.timeline.name(index, name);
    if (options.restart !== undefined) this.#restarts.set(name, options.restart);
    this.#record("member-added", member);
    member.call(() => undefined);
  }

  /** Removes a member and its machine, making its address unreachable. */
  removeMember(name: string): void {
    const member = this.#member(name);
    this.#streams.abandon(member, "machine");
    member.stop(false);
    this.#addresses.detach(member.endpoint);
    this.#members.delete(name);
    this.#restarts.delete(name);
    this.#departed.add(member.traffic);
    this.#record("member-removed", member);
  }

  /** Returns a member's core. After a crash, the old core remains available until a restart. */
  core(name: string): Core {
    return this.#member(name).core;
  }

  isRunning(name: string): boolean {
    return this.#members.get(name)?.isProcessUp === true;
  }

  /**
   * Calls `action` with a member's core and local time, then executes the core's directives.
   *
   * @throws {RangeError} if there is no such member, or it is not running.
   */
  call<Result>(name: string, action: (core: Core, nowMs: number) => Result): Result {
    const member = this.#member(name);
    if (!member.isProcessUp) throw new RangeError(`${name} is not running`);
    this.#record("call", member);
    return member.call(action);
  }

  /** Schedules `action` to run after `delayMs` of virtual time. */
  after(delayMs: number, action: () => void): void {
    this.#clock.at(this.#clock.nowMs + delayMs, action);
  }

  /** Advances virtual time by `durationMs`, running all events that fall due. */
  runFor(durationMs: number): void {
    this.#runTo(this.#clock.nowMs + durationMs);
  }

  /**
   * Advances virtual time until the predicate is true, polling every `everyMs` (default 100).
   *
   * @returns the elapsed virtual time in ms.
   * @throws {SimulationError} `not-reached` if the predicate is still false after `withinMs`.
   */
  runUntil(
    predicate: (simulation: this) => boolean,
    { withinMs, everyMs = 100 }: { readonly withinMs: number; readonly everyMs?: number },
  ): number {
    const startMs = this.#clock.nowMs;
    const endMs = startMs + withinMs;
    while (!predicate(this)) {
      if (this.#clock.nowMs >= endMs) {
        const what = predicate.name === "" ? String(predicate).slice(0, 120) : predicate.name;
        throw this.#failure("not-reached", `not reached within ${withinMs} ms: ${what}`);
      }
      this.#runTo(Math.min(endMs, this.#clock.nowMs + everyMs));
    }
    return this.#clock.nowMs - startMs;
  }

  /**
   * Partitions the network into isolated groups. Unlisted members form an additional group.
   *
   * @example
   * simulation.partition([["a", "b"]]).forMs(10_000);
   */
  partition(groups: readonly (readonly string[])[]): Outage {
    const listed = new Set(groups.flat());
    const rest = this.names.filter((name) => !listed.has(name));
    const all = rest.length > 0 ? [...groups, rest] : groups;
    const rules = all.flatMap((from, source) =>
      all.filter((_, target) => target !== source).map((to) => ({ from, to, lossRatio: 1 })),
    );
    return this.#outage(`partition ${textOf(groups)}`, rules);
  }

  /** Blocks all traffic to and from one member. */
  isolate(name: string): Outage {
    return this.partition([[name]]);
  }

  /** Degrades the links from `rule.from` to `rule.to`, in that direction only. */
  impair(rule: LinkRule): Outage {
    return this.#outage(`impair ${textOf(rule)}`, [rule]);
  }

  /**
   * Crashes a member's process or its whole machine. After a process crash, the kernel still
   * refuses and resets connections. After a machine crash, nothing responds.
   */
  crash(name: string, scope: "process" | "machine" = "process"): void {
    const member = this.#member(name);
    if (!member.isProcessUp) return;
    this.#record("fault", member, `crash ${scope}`);
    this.#streams.abandon(member, scope);
    member.stop(scope === "process");
  }

  /**
   * Restarts a crashed member.
   *
   * @param core - the new core, which must already be started. By default, the member's `restart`
   *   option creates it.
   * @throws {RangeError} if the member still runs, or if there is neither `core` nor a `restart`
   * option.
   */
  restart(name: string, core?: Core): void {
    const member = this.#member(name);
    if (member.isProcessUp) throw new RangeError(`${name} is still running`);
    const next = core ?? this.#restarts.get(name)?.(member.localMs);
    if (next === undefined) throw new RangeError(`${name} has no restart option: pass a core`);
    this.#record("fault", member, "restart");
    member.restart(next);
  }

  /**
   * Suspends a member's process. The kernel keeps buffering its input, and timers that expire in
   * the meantime fire when it resumes.
   */
  pause(name: string): Outage {
    const member = this.#member(name);
    this.#record("fault", member, "pause");
    return this.#memberOutage(member, "pause", member.pause());
  }

  /** Adds `serviceMs` to the time that a member takes to process each input or timer. */
  slowDown(name: string, serviceMs: number): Outage {
    const member = this.#member(name);
    this.#record("fault", member, `slow ${serviceMs}`);
    return this.#memberOutage(member, "slow", member.slowDown(serviceMs));
  }

  /** Makes a member's clock run at `rate` local ms per virtual ms. */
  drift(name: string, rate: number): Outage {
    const member = this.#member(name);
    this.#record("fault", member, `drift ${rate}`);
    return this.#memberOutage(member, "drift", member.drift(rate));
  }

  /**
   * Returns one member's traffic counters. Without a name, returns the total for all members,
   * including removed members.
   */
  traffic(name?: string): Traffic {
    const total = new Traffic();
    if (name !== undefined) return total.add(this.#member(name).traffic);
    total.add(this.#departed);
    for (const { traffic } of this.#members.values()) total.add(traffic);
    return total;
  }

  /** Returns the number of open TCP connections on a member. */
  openStreams(name: string): number {
    return this.#streams.openCount(this.#member(name));
  }

  /** Returns the SHA-256 digest of the timeline, for checking that two runs were identical. */
  digest(): string {
    return this.timeline.digest();
  }

  #runTo(endMs: number): void {
    try {
      while (this.#clock.nextMs <= endMs) this.#clock.fireNext();
    } catch (error) {
      if (error instanceof SimulationError) throw error;
      throw this.#failure("core-failed", `a core or hook threw: ${String(error)}`, error);
    }
    this.#clock.advanceTo(endMs);
  }

  #perform(port: NetworkPort, directive: Directive<Event, Report>): void {
    switch (directive.kind) {
      case "send-datagram":
        this.#packets.send(port, directive.target, directive.bytes);
        break;
      case "open-stream": {
        const { streamId, target, timeoutMs } = directive;
        this.#record("stream-dialled", port, `${target.address}:${target.port}`, streamId);
        this.#streams.dial(port, streamId, target, timeoutMs);
        break;
      }
      case "write-stream":
        this.#record("stream-written", port, directive.bytes, directive.streamId);
        this.#streams.write(port, directive.streamId, directive.bytes);
        break;
      case "close-stream":
        this.#record("stream-closed", port, undefined, directive.streamId);
        this.#streams.close(port, directive.streamId);
        break;
      case "reset-stream":
        this.#record("stream-reset", port, undefined, directive.streamId);
        this.#streams.reset(port, directive.streamId);
        break;
      case "emit":
        this.#record("event", port, (this.#options.describeEvent ?? textOf)(directive.event));
        this.#options.onEvent?.(port.name, directive.event, this.#clock.nowMs);
        break;
      case "report":
        this.#record("report", port, directive.report);
        this.#options.onReport?.(port.name, directive.report, this.#clock.nowMs);
        break;
    }
  }

  #stepped(port: NetworkPort, cause: StepCause, input?: Input): void {
    if (cause === "timeout") this.#record("timeout", port);
    if (input?.kind === "datagram-failure") this.#record("datagram-failed", port, input.failure);
    if (input?.kind === "stream") {
      this.#record("stream-event", port, input.event.kind, input.event.streamId);
    }
    if (this.#checkers.length === 0) return;
    const step = this.#step;
    step.name = port.name;
    step.core = this.#members.get(port.name)?.core;
    step.cause = cause;
    step.nowMs = this.#clock.nowMs;
    for (const checker of this.#checkers) {
      const violation = checker.observe(step as Step<Core>);
      if (violation !== undefined) throw this.#failure("violated", `${checker.name}: ${violation}`);
    }
  }

  #outage(what: string, rules: readonly LinkRule[]): Outage {
    this.timeline.record(this.#clock.nowMs, "fault", -1, -1, 0, what);
    const undos = rules.map((rule) => this.#rules.add(rule));
    return new Outage(this.#clock, () => {
      this.timeline.record(this.#clock.nowMs, "fault", -1, -1, 0, `healed ${what}`);
      for (const undo of undos) undo();
    });
  }

  #memberOutage(member: NetworkPort, what: string, undo: Undo): Outage {
    return new Outage(this.#clock, () => {
      this.#record("fault", member, `healed ${what}`);
      undo();
    });
  }

  #record(
    what: Parameters<Timeline["record"]>[1],
    port: NetworkPort,
    detail?: unknown,
    size: number = 0,
  ): void {
    this.timeline.record(this.#clock.nowMs, what, port.index, -1, size, detail);
  }

  #member(name: string): SimulatedMember<Core, Event, Report> {
    const member = this.#members.get(name);
    if (member === undefined) throw new RangeError(`there is no member ${name}`);
    return member;
  }

  #failure(code: SimulationErrorCode, reason: string, cause?: unknown): SimulationError {
    return new SimulationError({
      code,
      fact: reason,
      seed: this.seed,
      atMs: this.#clock.nowMs,
      lastEvents: this.timeline.last(40),
      replayHint:
        this.#options.replayHint?.(this.seed) ?? `new Simulation({ seed: ${this.seed}, … })`,
      cause,
    });
  }
}
