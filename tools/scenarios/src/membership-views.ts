/**
 * What each member believes about each other one, compared with the truth. It is updated with the events of
 * the cores.
 *
 * Read next: `cluster.ts`.
 */

const BELIEFS = ["unknown", "alive", "suspect", "dead", "left"] as const;

/** What one member believes about another. */
export type Belief = (typeof BELIEFS)[number];

/** The beliefs of all members about all members. */
export class MembershipViews {
  readonly names: string[] = [];
  readonly #indexOf = new Map<string, number>();
  /** A row for each observer, with a byte for each subject: the index of the belief. */
  readonly #believed: Uint8Array[] = [];
  /** Whether a member *takes part*: it runs, and is not leaving. */
  readonly #isUp: boolean[] = [];

  /** How many members take part. */
  get upCount(): number {
    return this.#isUp.reduce((count, isUp) => count + (isUp ? 1 : 0), 0);
  }

  /** How many members take part and are right about all others. */
  get agreeingCount(): number {
    return this.#isUp.reduce((count, _, index) => count + (this.#isRight(index) ? 1 : 0), 0);
  }

  get allAgree(): boolean {
    return this.#isUp.every((isUp, index) => !isUp || this.#isRight(index));
  }

  /** Starts a new process of a member, which knows no others. The name may also be new. */
  begin(name: string): void {
    const index = this.#indexOf.get(name) ?? this.names.push(name) - 1;
    this.#indexOf.set(name, index);
    this.#believed[index] = new Uint8Array(this.names.length);
    this.#isUp[index] = true;
    this.set(name, name, "alive");
  }

  /** Sets whether a member takes part. Its beliefs are kept. */
  setUp(name: string, isUp: boolean): void {
    this.#isUp[this.#known(name)] = isUp;
  }

  isUp(name: string): boolean {
    return this.#isUp[this.#indexOf.get(name) ?? -1] === true;
  }

  of(observer: string, subject: string): Belief {
    const row = this.#believed[this.#known(observer)];
    return BELIEFS[row?.[this.#indexOf.get(subject) ?? -1] ?? 0] ?? "unknown";
  }

  /** Sets what an observer believes. Ignores names that were not added, such as invented ones. */
  set(observer: string, subject: string, belief: Belief): void {
    const from = this.#indexOf.get(observer);
    const to = this.#indexOf.get(subject);
    if (from === undefined || to === undefined) return;
    let row = this.#believed[from] as Uint8Array;
    if (to >= row.length) {
      const longer = new Uint8Array(Math.max(this.names.length, 2 * row.length));
      longer.set(row);
      this.#believed[from] = row = longer;
    }
    row[to] = BELIEFS.indexOf(belief);
  }

  /** Whether a member takes part, and considers exactly those alive or suspect that take part. */
  #isRight(observer: number): boolean {
    if (this.#isUp[observer] !== true) return false;
    const row = this.#believed[observer] as Uint8Array;
    return this.#isUp.every((isUp, subject) => (row[subject] === 1 || row[subject] === 2) === isUp);
  }

  #known(name: string): number {
    const index = this.#indexOf.get(name);
    if (index === undefined) throw new RangeError(`there is no member ${name}`);
    return index;
  }
}
