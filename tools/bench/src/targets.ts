/**
 * The target for each figure, as a ratio to the reference's value in the same run or as a value.
 */

/** `ratio`: our value / the reference's. `value`: only our value counts. */
export interface Target {
  readonly kind: "ratio" | "value";
  readonly bound: "at-most" | "at-least";
  readonly limit: number;
}

const atMost = (limit: number): Target => ({ kind: "ratio", bound: "at-most", limit });
const atLeast = (limit: number): Target => ({ kind: "ratio", bound: "at-least", limit });
const valueAtMost = (limit: number): Target => ({ kind: "value", bound: "at-most", limit });

/** The first pattern that matches a figure's name decides its target. */
const targets: readonly (readonly [RegExp, Target])[] = [
  [/, beside bare Node/, atMost(1.3)],
  [/^one file: /, atMost(4)],
  [/^user event to all at 10 events a second/, atMost(0.2)],
  // So many processes on two cores mostly wait for each other.
  [/^user event to all, 100 members/, atMost(0.3)],
  [/^user event to all/, atMost(0.1)],
  [/^query, all acks/, atMost(0.15)],
  [/^tag update to all/, atMost(0.2)],
  [/^leave (answered|known)/, atMost(0.2)],
  [/^crash known/, atMost(0.8)],
  [/^false failures/, atMost(1)],
  [/^events per second carried/, atLeast(20)],
  [/^events per second delivered/, atLeast(10)],
  [/^join and agree, 200 /, atMost(0.6)],
  [/^join and agree/, atMost(1)],
  [/^event in a storm/, valueAtMost(2_000)],
  [/^idle (datagrams|bytes|CPU)/, atMost(1)],
  [/^(datagrams|bytes) per member/, atMost(1)],
  [/^CPU (per member-minute|of all for a join)/, atMost(1)],
  [/^(restart of|the same without an address)/, atMost(1)],
  [/^CPU per 10,000 events/, atMost(1)],
  [/^CPU per 10,000 pings/, atMost(0.2)],
  [/^CPU per 1,000/, atMost(1)],
  [/^pings answered/, atLeast(5)],
  [/^`members` calls/, atLeast(2)],
  [/^`stats` calls/, atLeast(1)],
  [/^of .* events, delivered/, atLeast(1)],
  [/^memory per known member/, atMost(1)],
  [/^longest wait .* ping, merging/, valueAtMost(20)],
];

export function targetOf(figure: string): Target | undefined {
  const plain = figure.replace(/^encrypted: /, "");
  return targets.find(([pattern]) => pattern.test(plain))?.[1];
}

/**
 * @param ours - one of the figure's quantiles.
 * @param reference - the same quantile of the reference.
 */
export function isMet(target: Target, ours: number, reference: number): boolean {
  const measured = target.kind === "value" ? ours : ours === reference ? 1 : ours / reference;
  return target.bound === "at-most" ? measured <= target.limit : measured >= target.limit;
}

/** The target as text for the table. */
export function targetText({ kind, bound, limit }: Target): string {
  const sign = bound === "at-most" ? "≤" : "≥";
  const number = limit.toLocaleString("en-US");
  return kind === "ratio" ? `${sign} ${number} ×` : `${sign} ${number}`;
}
