/**
 * The system that `model-checker.ts` explores: three SWIM members and their in-flight packets. The
 * caller chooses each transition.
 *
 * The members run production code, whose state cannot be cloned. To revisit a state, the checker
 * replays the transitions that led to it.
 */
import { fingerprint, SeededRandom, type Checker } from "@x/simulator";
import { resolveSwimOptions, Swim, type Endpoint, type SwimOptions } from "@x/swim";
import { encodeMessage } from "@x/swim/wire";
import { monotonicIncarnations } from "../../../../packages/swim/test/simulation/checkers/monotonic-incarnations.ts";
import { noResurrection } from "../../../../packages/swim/test/simulation/checkers/no-resurrection.ts";
import { incarnationOwnership } from "../../../../packages/swim/test/simulation/checkers/incarnation-ownership.ts";

/** A possible transition. `packet` is an index into the in-flight packets. */
export type Choice =
  | { readonly kind: "deliver" | "drop" | "duplicate"; readonly packet: number }
  /** Advances time and fires timers until one of them makes a member produce output. */
  | { readonly kind: "tick" }
  | { readonly kind: "crash"; readonly member: number };

/** Search bounds: the maximum number of faults of each kind, and the highest incarnation. */
export interface Budget {
  readonly drops: number;
  readonly duplicates: number;
  readonly crashes: number;
  readonly incarnation: number;
  /** Time can only advance while at most this many packets are in flight. */
  readonly inFlight: number;
}

interface Packet {
  readonly from: number;
  readonly to: number;
  readonly bytes: Uint8Array;
  readonly mark: string;
}

const NAMES = ["a", "b", "c"] as const;

/**
 * The maximum number of timers that one `tick` transition fires while it waits for a member to
 * produce output. Even an idle cluster sends a probe within this many timers.
 */
const QUIET_TICKS_LIMIT = 100;

/** Returns options with short timeouts and no use of TCP. */
function optionsOf(index: number): SwimOptions {
  return resolveSwimOptions({
    name: NAMES[index] ?? "",
    advertiseEndpoint: endpointOf(index),
    probeIntervalMs: 1_000,
    probeTimeoutMs: 400,
    // With retransmitted pings, suspecting a live member takes more drops than a search can afford.
    repeatedPingCount: 0,
    indirectPingCount: 1,
    gossipIntervalMs: 1_000,
    gossipFanout: 2,
    eagerGossip: false,
    retransmitMultiplier: 1,
    suspicionMultiplier: 1,
    suspicionMaxTimeoutMultiplier: 1,
    pushPullIntervalMs: 0,
    lostMemberRetryMs: 0,
    disableStreamPings: true,
    compress: false,
  });
}

function endpointOf(index: number): Endpoint {
  return { address: `10.0.0.${index + 1}`, port: 7_946 };
}

/**
 * Each member's options. They are resolved only once, because the search builds a new model for
 * nearly every transition.
 */
const OPTIONS = NAMES.map((_, index) => optionsOf(index));

export class ThreeMemberModel {
  nowMs = 0;
  /** The first invariant violation or exception. */
  violation: string | undefined;
  readonly eventCounts = { suspicions: 0, deaths: 0, refutations: 0 };
  readonly #budget: Budget;
  readonly #cores: (Swim | undefined)[];
  /**
   * For each core, a hash of all inputs that it has received. Cores are deterministic, so the hash
   * stands in for the core's state when states are compared.
   */
  readonly #histories: string[] = NAMES.map(() => "");
  readonly #checkers: readonly Checker<Swim>[] = [
    monotonicIncarnations(),
    noResurrection(),
    incarnationOwnership(),
  ];
  #packets: Packet[] = [];
  #drops = 0;
  #duplicates = 0;
  #crashes = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
    this.#cores = OPTIONS.map((options) => {
      const random = new SeededRandom(1).fork(options.name);
      const environment = {
        random: random.toFunction(),
        fillRandom: (bytes: Uint8Array): void => random.fill(bytes),
      };
      return new Swim(options, environment);
    });
    this.#cores.forEach((core, index) => {
      if (core !== undefined) this.#step(index, core, () => core.start(0));
    });
    this.#introduce();
  }

  /**
   * Returns the transitions that are possible in the current state. There are none after an
   * invariant violation, or once an incarnation exceeds the budget.
   */
  choices(): readonly Choice[] {
    const budget = this.#budget;
    if (this.violation !== undefined || this.#greatestIncarnation() > budget.incarnation) return [];
    const choices: Choice[] = [];
    const seen = new Set<string>();
    this.#packets.forEach((packet, index) => {
      // Identical packets lead to the same state, so offer transitions for only one of them.
      const mark = `${packet.from} ${packet.to} ${packet.mark}`;
      if (seen.has(mark)) return;
      seen.add(mark);
      choices.push({ kind: "deliver", packet: index });
      if (this.#drops < budget.drops) choices.push({ kind: "drop", packet: index });
      if (this.#duplicates < budget.duplicates) choices.push({ kind: "duplicate", packet: index });
    });
    if (this.#packets.length <= budget.inFlight) choices.push({ kind: "tick" });
    if (this.#crashes < budget.crashes) {
      this.#cores.forEach((core, member) => {
        if (core !== undefined) choices.push({ kind: "crash", member });
      });
    }
    return choices;
  }

  apply(choice: Choice): void {
    switch (choice.kind) {
      case "deliver":
        return this.#deliver(this.#take(choice.packet));
      case "drop":
        this.#drops += 1;
        this.#take(choice.packet);
        return;
      case "duplicate": {
        this.#duplicates += 1;
        const packet = this.#packets[choice.packet];
        if (packet !== undefined) this.#packets.push(packet);
        return;
      }
      case "crash":
        this.#crashes += 1;
        this.#cores[choice.member] = undefined;
        this.#packets = this.#packets.filter(({ to }) => to !== choice.member);
        return;
      case "tick":
        return this.#tick();
    }
  }

  /** Returns a key for deduplicating states. Models with equal keys behave identically. */
  key(): string {
    const members = this.#cores.map((core, index) =>
      core === undefined ? "-" : this.#histories[index],
    );
    const packets = this.#packets.map(({ from, mark, to }) => `${from}${to}${mark}`).toSorted();
    const spent = `${this.#drops}/${this.#duplicates}/${this.#crashes}`;
    return `${this.nowMs} ${spent} ${members.join()} ${packets.join()}`;
  }

  /** Forms the cluster by delivering each member's alive message directly to its peers. */
  #introduce(): void {
    for (const [from, core] of this.#cores.entries()) {
      if (core === undefined) continue;
      const { addressBytes, incarnation, meta, name, versions } = core.localMember;
      const bytes = encodeMessage({
        kind: "alive",
        node: name,
        incarnation,
        address: addressBytes,
        port: 7_946,
        meta,
        versions: Uint8Array.from(Object.values(versions)),
      });
      for (const to of NAMES.keys()) {
        if (to !== from) this.#deliver({ from, to, bytes, mark: hashOf(bytes) });
      }
    }
  }

  #tick(): void {
    for (let count = 0; count < QUIET_TICKS_LIMIT; count += 1) {
      if (this.#wakeNext() || this.violation !== undefined) return;
    }
  }

  /**
   * Fires the earliest timer of any core. Returns whether the tick is over, which is the case if
   * that core produced directives or if no core has a timer.
   */
  #wakeNext(): boolean {
    let earliest = -1;
    let dueMs = Infinity;
    this.#cores.forEach((core, index) => {
      const coreDueMs = core?.nextDeadlineMs() ?? Infinity;
      if (coreDueMs >= dueMs) return;
      dueMs = coreDueMs;
      earliest = index;
    });
    const core = this.#cores[earliest];
    if (core === undefined) return true;
    this.nowMs = Math.max(this.nowMs, dueMs);
    this.#recordInput(earliest, "timeout");
    return this.#step(earliest, core, () => core.handleTimeout(this.nowMs)) > 0;
  }

  #deliver({ bytes, from, mark, to }: Packet): void {
    const core = this.#cores[to];
    if (core === undefined) return;
    this.#recordInput(to, `${from} ${mark}`);
    const source = endpointOf(from);
    this.#step(to, core, () => core.handleDatagram({ bytes, source }, this.nowMs));
  }

  #recordInput(index: number, input: string): void {
    this.#histories[index] = hashOf(`${this.#histories[index]} ${this.nowMs} ${input}`);
  }

  /** Calls a core, checks the invariants, and returns the number of directives produced. */
  #step(index: number, core: Swim, action: () => void): number {
    const name = NAMES[index] ?? "";
    try {
      action();
      const count = this.#collect(index, core);
      for (const checker of this.#checkers) {
        const violation = checker.observe({ name, core, cause: "datagram", nowMs: this.nowMs });
        if (violation !== undefined) this.violation ??= `${checker.name}: ${violation}`;
      }
      if (core.localMember.state !== "alive")
        this.violation ??= `${name} believes itself ${core.localMember.state}`;
      return count;
    } catch (error) {
      this.violation ??= `${name} threw ${String(error)}`;
      return 0;
    }
  }

  #collect(from: number, core: Swim): number {
    const directives = core.takeDirectives();
    for (const directive of directives) {
      if (directive.kind === "send-datagram") {
        const to = NAMES.findIndex(
          (_, index) => endpointOf(index).address === directive.target.address,
        );
        if (this.#cores[to] === undefined) continue;
        this.#packets.push({ from, to, bytes: directive.bytes, mark: hashOf(directive.bytes) });
      } else if (directive.kind === "emit") {
        if (directive.event.kind === "member-suspected") this.eventCounts.suspicions += 1;
        if (directive.event.kind === "member-left") this.eventCounts.deaths += 1;
      } else if (directive.kind === "report" && directive.report.kind === "refuting") {
        this.eventCounts.refutations += 1;
      } else if (directive.kind === "open-stream") {
        this.violation ??= `${NAMES[from]} opened a stream, which this world does not have`;
      }
    }
    return directives.length;
  }

  #take(index: number): Packet {
    const [packet] = this.#packets.splice(index, 1);
    if (packet === undefined) throw new RangeError(`there is no packet ${index}`);
    return packet;
  }

  #greatestIncarnation(): number {
    return this.#cores.reduce(
      (most, core) => Math.max(most, core?.localMember.incarnation ?? 0),
      0,
    );
  }
}

function hashOf(content: Uint8Array | string): string {
  return fingerprint(content).join();
}
