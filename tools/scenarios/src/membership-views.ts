/**
 * Tracks each member's view of the cluster from its membership events, and detects convergence by
 * comparing the views with the actual membership.
 *
 * Read next: `cluster.ts`.
 */

const BELIEFS = ["unknown", "alive", "suspect", "dead", "left"] as const;

/** The state of one member as seen by another. */
type Belief = (typeof BELIEFS)[number];

/** A matrix of every member's view of every other member. */
export class MembershipViews {
  readonly names: string[] = [];
  readonly #indexOf = new Map<string, number>();
  /**
   * The views, with one row per observer and one byte per observed member. Each byte is an index
   * into `BELIEFS`, the list of member states.
   */
  readonly #believed: Uint8Array[] = [];
  /** Whether each member is up, meaning that it is running and not leaving. */
  readonly #isUp: boolean[] = [];

  /** The number of members that are running and not leaving. */
  get upCount(): number {
    return this.#isUp.reduce((count, isUp) => count + (isUp ? 1 : 0), 0);
  }

  /** The number of members that are up and have a correct view of the cluster. */
  get agreeingCount(): number {
    return this.#isUp.reduce((count, _, index) => count + (this.#hasCorrectView(index) ? 1 : 0), 0);
  }

  get allAgree(): boolean {
    return this.#isUp.every((isUp, index) => !isUp || this.#hasCorrectView(index));
  }

  /** Registers a new or restarted member, whose view initially contains only itself. */
  begin(name: string): void {
    const index = this.#indexOf.get(name) ?? this.names.push(name) - 1;
    this.#indexOf.set(name, index);
    this.#believed[index] = new Uint8Array(this.names.length);
    this.#isUp[index] = true;
    this.set(name, name, "alive");
  }

  /** Marks a member as up or down, without changing its view. */
  setUp(name: string, isUp: boolean): void {
    this.#isUp[this.#requireIndex(name)] = isUp;
  }

  isUp(name: string): boolean {
    return this.#isUp[this.#indexOf.get(name) ?? -1] === true;
  }

  of(observer: string, subject: string): Belief {
    const row = this.#believed[this.#requireIndex(observer)];
    return BELIEFS[row?.[this.#indexOf.get(subject) ?? -1] ?? 0] ?? "unknown";
  }

  /** Updates an observer's view of `subject`. Unregistered names are ignored. */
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

  /**
   * Whether the observer is up and its view is correct. A view is correct if it shows every member
   * that is up as alive or suspect, and no other member.
   */
  #hasCorrectView(observer: number): boolean {
    if (this.#isUp[observer] !== true) return false;
    const row = this.#believed[observer] as Uint8Array;
    return this.#isUp.every((isUp, subject) => (row[subject] === 1 || row[subject] === 2) === isUp);
  }

  #requireIndex(name: string): number {
    const index = this.#indexOf.get(name);
    if (index === undefined) throw new RangeError(`there is no member ${name}`);
    return index;
  }
}
