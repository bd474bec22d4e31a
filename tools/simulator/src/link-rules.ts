/**
 * The current faults of links: partitions, cuts in one direction, losses, delays.
 *
 * Each network fault is a rule. If several rules apply to a link, their effects add up.
 */

/** Some members by name, or all of them. */
export type MemberSelection = "all" | readonly string[];

/** What a rule does to packets from `from` to `to`, in this direction only. */
export interface LinkRule {
  readonly from: MemberSelection;
  readonly to: MemberSelection;
  /** Share of datagrams lost, and of stream segments sent again; 1 cuts the link. */
  readonly lossRatio?: number;
  /** As `lossRatio`, but only for datagrams. With 1, UDP is blocked and TCP works. */
  readonly datagramLossRatio?: number;
  readonly extraLatencyMs?: number;
  /** Share of datagrams that arrive twice. */
  readonly duplicateRatio?: number;
  /** Share of datagrams with one byte changed. */
  readonly corruptRatio?: number;
  /** Share of datagrams that arrive again, much later. */
  readonly replayRatio?: number;
  /** Asked for each datagram, with the length of its IP packet: a policer, a tunnel or a NAT. */
  readonly dropsDatagram?: (bytes: number, from: string, to: string) => boolean;
  /** Datagrams seem to come from another address, as behind a proxy. */
  readonly rewritesSources?: boolean;
  /** A firewall drops or refuses new connections in this direction. Those of the other direction work. */
  readonly connections?: "dropped" | "refused";
}

/** What can be set for all links, for a whole simulation. */
export type NetworkRule = Omit<
  LinkRule,
  "from" | "to" | "dropsDatagram" | "rewritesSources" | "connections"
>;

/** Undoes an action. */
export interface Undo {
  (): void;
}

/** The effect of all rules on one packet. The next call overwrites it, so do not keep it. */
export interface LinkState {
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

/** All current rules. */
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

  /** Adds a member. Existing rules may already have its name. */
  register(name: string, index: number): void {
    this.#indexOf.set(name, index);
    this.#names[index] = name;
    for (const active of this.#rules) this.#compile(active);
  }

  /** Adds a rule. @returns a function that removes it. @throws {RangeError} if a ratio is not 0 to 1. */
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

  /** The effect of all rules on a packet from `source` to `target`. Valid until the next call. */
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

  /** Whether the `dropsDatagram` of a rule drops this one. */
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

/** The probability that at least one of two independent things happens. */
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
