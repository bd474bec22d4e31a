/**
 * Models network faults such as partitions, packet loss and delay as rules on directed links. When
 * rules overlap, their probabilities apply independently and their delays add up.
 */

/** A list of member names, or `"all"`. */
export type MemberSelection = "all" | readonly string[];

/** An impairment of the traffic from `from` to `to`. The reverse direction is unaffected. */
export interface LinkRule {
  readonly from: MemberSelection;
  readonly to: MemberSelection;
  /**
   * The fraction of UDP and TCP packets that are lost. TCP retransmits lost segments, so it is only
   * delayed. A value of 1 blocks the link completely. Default 0.
   */
  readonly lossRatio?: number;
  /** The loss rate for UDP only. A value of 1 blocks UDP and leaves TCP working. Default 0. */
  readonly datagramLossRatio?: number;
  /** A fixed delay added to every packet, in ms. Default 0. */
  readonly extraLatencyMs?: number;
  /** The fraction of datagrams that arrive twice. Default 0. */
  readonly duplicateRatio?: number;
  /** The fraction of datagrams that arrive with one byte changed. Default 0. */
  readonly corruptRatio?: number;
  /** The fraction of datagrams that are replayed after a long delay. Default 0. */
  readonly replayRatio?: number;
  /**
   * Called for each datagram, which is dropped if the callback returns true. Use it to model a rate
   * limiter, tunnel or NAT. `bytes` is the packet size, including the IP and UDP headers.
   */
  readonly dropsDatagram?: (bytes: number, from: string, to: string) => boolean;
  /** Rewrite the source address of datagrams, as a proxy would. Default false. */
  readonly rewritesSources?: boolean;
  /** Models a firewall that drops or refuses new TCP connections in this direction only. */
  readonly connections?: "dropped" | "refused";
}

/** The impairments that can apply to every link for the whole simulation. */
export type NetworkRule = Omit<
  LinkRule,
  "from" | "to" | "dropsDatagram" | "rewritesSources" | "connections"
>;

/** Undoes an action. */
export interface Undo {
  (): void;
}

/**
 * The combined effect of all rules on one link. `LinkRules.between` overwrites the same object on
 * every call, so do not keep a reference to it.
 */
interface LinkState {
  datagramLossRatio: number;
  streamLossRatio: number;
  extraLatencyMs: number;
  duplicateRatio: number;
  corruptRatio: number;
  replayRatio: number;
  rewritesSources: boolean;
  connections: LinkRule["connections"];
}

interface ActiveRule {
  readonly rule: LinkRule;
  from: Uint8Array | undefined;
  to: Uint8Array | undefined;
}

/** The set of active link rules. */
export class LinkRules {
  readonly #indexOf = new Map<string, number>();
  readonly #names: string[] = [];
  readonly #base: LinkState;
  readonly #state: LinkState;
  readonly #rules: ActiveRule[] = [];

  /** @param base - a rule for all links that always applies. */
  constructor(base: NetworkRule = {}) {
    checkRule({ from: "all", to: "all", ...base });
    const lossRatio = base.lossRatio ?? 0;
    this.#base = {
      datagramLossRatio: either(lossRatio, base.datagramLossRatio ?? 0),
      streamLossRatio: lossRatio,
      extraLatencyMs: base.extraLatencyMs ?? 0,
      duplicateRatio: base.duplicateRatio ?? 0,
      corruptRatio: base.corruptRatio ?? 0,
      replayRatio: base.replayRatio ?? 0,
      rewritesSources: false,
      connections: undefined,
    };
    this.#state = { ...this.#base };
  }

  /**
   * Registers a member's name and index. The active rules' member masks are rebuilt, because a rule
   * may name a member that is added only later.
   */
  register(name: string, index: number): void {
    this.#indexOf.set(name, index);
    this.#names[index] = name;
    for (const active of this.#rules) this.#compile(active);
  }

  /**
   * Activates a rule.
   *
   * @returns a function that removes the rule.
   * @throws {RangeError} if a ratio is not between 0 and 1.
   */
  add(rule: LinkRule): Undo {
    checkRule(rule);
    const active: ActiveRule = { rule, from: undefined, to: undefined };
    this.#compile(active);
    this.#rules.push(active);
    return () => {
      const index = this.#rules.indexOf(active);
      if (index >= 0) this.#rules.splice(index, 1);
    };
  }

  /** Combines the rules that apply to a link. The result is only valid until the next call. */
  between(source: number, target: number): Readonly<LinkState> {
    if (this.#rules.length === 0) return this.#base;
    const state = Object.assign(this.#state, this.#base);
    for (const active of this.#rules) {
      if (!applies(active, source, target)) continue;
      const { rule } = active;
      const lossRatio = rule.lossRatio ?? 0;
      state.streamLossRatio = either(state.streamLossRatio, lossRatio);
      state.datagramLossRatio = either(
        either(state.datagramLossRatio, lossRatio),
        rule.datagramLossRatio ?? 0,
      );
      state.extraLatencyMs += rule.extraLatencyMs ?? 0;
      state.duplicateRatio = either(state.duplicateRatio, rule.duplicateRatio ?? 0);
      state.corruptRatio = either(state.corruptRatio, rule.corruptRatio ?? 0);
      state.replayRatio = either(state.replayRatio, rule.replayRatio ?? 0);
      state.rewritesSources ||= rule.rewritesSources === true;
      state.connections ??= rule.connections;
    }
    return state;
  }

  /** Returns whether any rule's `dropsDatagram` callback drops this datagram. */
  dropsDatagram(source: number, target: number, bytes: number): boolean {
    for (const active of this.#rules) {
      const { dropsDatagram } = active.rule;
      if (dropsDatagram === undefined || !applies(active, source, target)) continue;
      if (dropsDatagram(bytes, this.#names[source] ?? "", this.#names[target] ?? "")) return true;
    }
    return false;
  }

  #compile(active: ActiveRule): void {
    active.from = this.#maskOf(active.rule.from);
    active.to = this.#maskOf(active.rule.to);
  }

  #maskOf(selection: MemberSelection): Uint8Array | undefined {
    if (selection === "all") return undefined;
    const mask = new Uint8Array(this.#indexOf.size);
    for (const name of selection) {
      const index = this.#indexOf.get(name);
      if (index !== undefined) mask[index] = 1;
    }
    return mask;
  }
}

function applies({ from, to }: ActiveRule, source: number, target: number): boolean {
  return (from === undefined || from[source] === 1) && (to === undefined || to[target] === 1);
}

/** Returns the probability that at least one of two independent events occurs. */
function either(first: number, second: number): number {
  return first + second - first * second;
}

function checkRule(rule: LinkRule): void {
  for (const [name, value] of Object.entries(rule)) {
    if (name.endsWith("Ratio") && !(value >= 0 && value <= 1)) {
      throw new RangeError(`${name} must lie within 0 and 1, got ${value}`);
    }
  }
  const { extraLatencyMs = 0 } = rule;
  if (!(extraLatencyMs >= 0 && extraLatencyMs < Infinity)) {
    throw new RangeError(`extraLatencyMs must be >= 0, got ${extraLatencyMs}`);
  }
}
