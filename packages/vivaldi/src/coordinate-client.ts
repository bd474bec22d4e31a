/**
 * The coordinate of one member. Each measured RTT moves it.
 *
 * An observation has four steps: check the input (`input-validation.ts`), filter the RTT (`latency-filter.ts`),
 * move the coordinate (`refined-update-rule.ts`, or `reference-update-rule.ts` without a refinement), and check the
 * result. The client does not send anything: send `coordinate` with your acks, and pass the coordinates of
 * others to `observe`.
 */
import { isPlausibleRtt, validateCoordinate } from "./input-validation.ts";
import type { Coordinate } from "./coordinate.ts";
import { estimatedRttSeconds } from "./coordinate.ts";
import type { Outcome, RejectionReason } from "./errors.ts";
import { ACCEPTED } from "./errors.ts";
import { LatencyFilter } from "./latency-filter.ts";
import type { UpdateRule } from "./update-rule.ts";
import { Position } from "./position.ts";
import { ReferenceUpdateRule } from "./reference-update-rule.ts";
import { RefinedUpdateRule } from "./refined-update-rule.ts";
import type { VivaldiOptions, VivaldiOptionsInput } from "./vivaldi-options.ts";
import { resolveVivaldiOptions } from "./vivaldi-options.ts";

/** Counts since the client was created, and its current size. */
export interface CoordinateStats {
  /** Observations that were accepted. */
  readonly accepted: number;
  /** The number of rejected inputs to `observe`, `restore` and `setCoordinate`. */
  readonly rejected: number;
  /** How many times the local coordinate became non-finite and was reset to the origin. */
  readonly resets: number;
  /** Accepted observations with an RTT of 0. They show that the timer is not exact enough. */
  readonly zeroRtts: number;
  /** Members with RTT samples now. */
  readonly trackedMembers: number;
}

/** Sets a position without checks, which only tests need. Not exported from the package. @internal */
export let forcePosition: (client: CoordinateClient, coordinate: Coordinate) => void;

/**
 * Maintains the Vivaldi network coordinate of one member.
 *
 * It needs about 180 bytes per tracked member besides its name, and with the default options 18 kB for
 * remembered samples. It uses no clock and no I/O: the same calls with the same random numbers always give
 * the same coordinates.
 *
 * @example
 * const here = new CoordinateClient(defaultVivaldiOptions, () => 0.5);
 * here.distanceTo(here.coordinate); // => 0.00002
 */
export class CoordinateClient {
  readonly #options: VivaldiOptions;
  readonly #position: Position;
  readonly #filter: LatencyFilter;
  readonly #updateRule: UpdateRule;
  #snapshot: Coordinate | undefined;
  #accepted = 0;
  #rejected = 0;
  #resets = 0;
  #zeroRtts = 0;

  /**
   * @param settings - a preset, or the options that differ from `defaultVivaldiOptions`.
   * @param random - uniform in `[0, 1)`. Used only to move members apart that are at the same point.
   *   Default: `Math.random`.
   * @throws {RangeError | TypeError} naming the option that cannot work.
   */
  constructor(
    settings: VivaldiOptionsInput = {},
    // oxlint-disable-next-line no-restricted-properties -- Only the default of the port. Our cores give their own.
    random: () => number = Math.random,
  ) {
    const options = resolveVivaldiOptions(settings);
    this.#options = options;
    this.#position = new Position(options);
    this.#updateRule =
      options.refinement === undefined
        ? new ReferenceUpdateRule(options, this.#position, random)
        : new RefinedUpdateRule(options, options.refinement, this.#position, random);
    this.#filter = new LatencyFilter({
      size: options.latencyFilterSize,
      evenMedian: options.latencyFilterEvenMedian,
      trackedMembersLimit: options.trackedMembersLimit,
      handleForgotten: (memberIndex) => this.#updateRule.forget(memberIndex),
    });
  }

  /** A copy of the current coordinate. The same object is returned until the coordinate changes. */
  get coordinate(): Coordinate {
    this.#snapshot ??= this.#position.snapshot();
    return this.#snapshot;
  }

  get stats(): CoordinateStats {
    return {
      accepted: this.#accepted,
      rejected: this.#rejected,
      resets: this.#resets,
      zeroRtts: this.#zeroRtts,
      trackedMembers: this.#filter.trackedMembers,
    };
  }

  /**
   * Learns from one measured round trip.
   *
   * Never throws because of its input. A refused observation changes only `stats.rejected`.
   *
   * Measure with a monotonic clock, from just before the ping is sent to the moment when its ack arrives.
   * Do not use samples that were taken while the event loop was late, because any delay counts as distance
   * (coordinates specification §10 no. 3).
   *
   * @param memberName - the member that answered. RTTs are filtered separately for each name.
   * @param other - the coordinate in the answer.
   * @param rttSeconds - 0 to 10, otherwise it is refused.
   */
  observe(memberName: string, other: Coordinate, rttSeconds: number): Outcome {
    const reason = this.#validate(other);
    if (reason !== undefined) return this.#reject(reason);
    if (!isPlausibleRtt(rttSeconds)) return this.#reject("rtt-out-of-range");

    if (rttSeconds === 0) this.#zeroRtts++;
    const memberIndex = this.#filter.track(memberName);
    const filteredSeconds = this.#filter.observe(memberIndex, rttSeconds);
    this.#updateRule.observe(memberIndex, other, filteredSeconds);
    this.#accepted++;
    this.#snapshot = undefined;
    if (!this.#position.isFinite) this.#reset();
    return ACCEPTED;
  }

  /**
   * The estimated RTT in seconds, truncated to nanoseconds.
   * @throws {RangeError} for a vector of another length.
   */
  distanceTo(other: Coordinate): number {
    return estimatedRttSeconds(this.coordinate, other);
  }

  /**
   * The measured RTT to a member in seconds, as the median of its recent observations. When
   * available, it is more accurate than `distanceTo`. Samples do not expire, so measure regularly.
   *
   * @returns `undefined` if the member was never observed, or is forgotten.
   */
  measuredRttSeconds(memberName: string): number | undefined {
    return this.#filter.medianOf(memberName);
  }

  /**
   * Sets the coordinate if it is valid, keeping existing samples. With `defence`, the error
   * estimate is clamped, because an error of 0 would freeze the coordinate.
   */
  setCoordinate(coordinate: Coordinate): Outcome {
    const reason = this.#validate(coordinate);
    if (reason !== undefined) return this.#reject(reason);
    const { defence, errorMax } = this.#options;
    const error =
      defence === undefined
        ? coordinate.error
        : Math.min(Math.max(coordinate.error, defence.errorMin), errorMax);
    this.#moveTo({ ...coordinate, error });
    this.#updateRule.handlePlaced();
    return ACCEPTED;
  }

  /**
   * Uses a coordinate that was saved before a restart, so that estimates are good at once. It is checked
   * like the coordinate of another member, because a file may be damaged. Its error is raised to at least
   * `defence.restoredErrorMin`. So the member can still move quickly if the network has changed, and others
   * do not rely on its coordinate too much.
   *
   * Source: coordinates specification §10 no. 9.
   */
  restore(saved: Coordinate): Outcome {
    const { defence, errorMax } = this.#options;
    const errorMin = defence?.restoredErrorMin ?? errorMax;
    // An error that is NaN, or no number at all, is NaN after this and is refused there.
    const savedError = typeof saved?.error === "number" ? saved.error : Number.NaN;
    const error = Math.min(Math.max(savedError, errorMin), errorMax);
    return this.setCoordinate({ ...saved, error });
  }

  /** Drops the RTT samples of a member that is gone. @returns whether there were any. */
  forget(memberName: string): boolean {
    return this.#filter.forget(memberName);
  }

  #validate(coordinate: Coordinate): RejectionReason | undefined {
    const { dimensionality, defence } = this.#options;
    return validateCoordinate(coordinate, dimensionality, defence?.coordinateBoundSeconds);
  }

  #moveTo(coordinate: Coordinate): void {
    this.#position.moveTo(coordinate);
    this.#snapshot = undefined;
  }

  #reject(reason: RejectionReason): Outcome {
    this.#rejected++;
    return { kind: "rejected", reason };
  }

  /** Goes back to the origin, so that invalid numbers do not spread. Coordinates specification §4 step 6. */
  #reset(): void {
    this.#resets++;
    this.#position.moveToOrigin();
    this.#updateRule.handleReset();
  }

  static {
    forcePosition = (client, coordinate) => client.#moveTo(coordinate);
  }
}
