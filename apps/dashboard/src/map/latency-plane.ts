/**
 * Positions members on a plane so that their distances approximate their RTTs in milliseconds. The
 * technique is multidimensional scaling by stress majorization (SMACOF).
 *
 * The result is approximate, because a Vivaldi coordinate has eight dimensions and a height, and
 * the plane has only two dimensions. A few dozen members are chosen as landmarks and placed first.
 * Every other member is placed relative to the landmarks only, so laying out thousands of members
 * takes only milliseconds. Joins and small coordinate changes do not move existing members.
 *
 * Source: de Leeuw, "Applications of convex analysis to multidimensional scaling", 1977.
 */
import { areCompatible, estimatedRttSeconds, type Coordinate } from "@x/vivaldi";
import { projectOntoPlane } from "./pca-projection.ts";

export interface Place {
  /** The horizontal position. Both `x` and `y` are in milliseconds of RTT. */
  readonly x: number;
  readonly y: number;
}

const LANDMARK_LIMIT = 48;
const LANDMARK_ROUNDS = 120;
const MEMBER_ROUNDS = 200;
/** RTTs and position changes below this value are treated as noise. */
const NOISE_MS = 0.05;
/**
 * An RTT counts as drifted if it has changed by more than this fraction of the median RTT.
 *
 * The layout is recomputed once 10% of the sampled RTTs have drifted. That share is low because a
 * few members' coordinates converge much later than the rest, and their positions must be corrected
 * too.
 */
const DRIFT_RATIO = 0.2;

interface PlacedMember extends Place {
  readonly coordinate: Coordinate;
}

/**
 * Minimum interval between two full layouts. It doubles after each layout, from `first` up to
 * `max`. It starts short because a new cluster's RTT estimates change quickly.
 */
const LAYOUT_INTERVAL_MS = { first: 5_000, max: 60_000 };

export class LatencyPlane {
  readonly #places = new Map<string, PlacedMember>();
  #layoutIntervalMs = LAYOUT_INTERVAL_MS.first;
  #nextMoveMs = 0;

  /** The positions of all members that have a usable coordinate. */
  get places(): ReadonlyMap<string, Place> {
    return this.#places;
  }

  /**
   * Places new members and removes members that are gone. Recomputes the whole layout if most
   * members are new or if the RTTs have drifted.
   *
   * @param nowMs - the current time, used to limit how often drift triggers a new layout.
   * @returns whether a member was placed, moved or removed.
   */
  update(coordinates: ReadonlyMap<string, Coordinate>, nowMs: number): boolean {
    let hasChanged = false;
    for (const name of this.#places.keys()) {
      if (coordinates.has(name)) continue;
      this.#places.delete(name);
      hasChanged = true;
    }
    const names = [...coordinates.keys()];
    const isNew = names.some((name) => !this.#places.has(name));
    const mayMove = nowMs >= this.#nextMoveMs;
    if (this.#places.size < names.length / 2 || (mayMove && this.#hasDrifted(coordinates))) {
      this.#placeAll(coordinates);
      this.#nextMoveMs = nowMs + this.#layoutIntervalMs;
      this.#layoutIntervalMs = Math.min(LAYOUT_INTERVAL_MS.max, this.#layoutIntervalMs * 2);
      return true;
    }
    if (!isNew) return hasChanged;
    const landmarks = chooseLandmarks([...this.#places.values()]);
    for (const [name, coordinate] of coordinates) {
      if (!this.#places.has(name)) this.#places.set(name, placeAmong(coordinate, landmarks));
    }
    return true;
  }

  #hasDrifted(coordinates: ReadonlyMap<string, Coordinate>): boolean {
    const placed = [...this.#places];
    const stride = Math.max(1, Math.floor(placed.length / LANDMARK_LIMIT));
    const sample = placed.filter((_, index) => index % stride === 0);
    const distances: number[] = [];
    const changes: number[] = [];
    for (const [index, [name, previous]] of sample.entries()) {
      const [otherName, otherPrevious] = sample[(index + 1) % sample.length] ?? [name, previous];
      const current = coordinates.get(name);
      const otherCurrent = coordinates.get(otherName);
      if (current === undefined || otherCurrent === undefined || name === otherName) continue;
      const distance = distanceMs(current, otherCurrent);
      distances.push(distance);
      changes.push(Math.abs(distance - distanceMs(previous.coordinate, otherPrevious.coordinate)));
    }
    return quantile(changes, 0.9) > DRIFT_RATIO * Math.max(quantile(distances, 0.5), NOISE_MS);
  }

  /** Recomputes the layout, then rotates and mirrors it to match the previous layout. */
  #placeAll(coordinates: ReadonlyMap<string, Coordinate>): void {
    const all = [...coordinates.values()];
    const starts = projectOntoPlane(
      all.map(({ vector }) => vector.map((seconds) => seconds * 1_000)),
    );
    const placed = all.map((coordinate, index): PlacedMember => {
      const [x, y] = starts[index] ?? [0, 0];
      return { x, y, coordinate };
    });
    const landmarks = placeLandmarks(chooseLandmarks(placed));
    const names = [...coordinates.keys()];
    const next = placed.map((member) => placeAmong(member.coordinate, landmarks, member));
    const align = procrustesAlignment(
      next,
      names.map((name) => this.#places.get(name)),
    );
    next.forEach((member, index) => {
      this.#places.set(names[index] ?? "", { ...member, ...align(member) });
    });
  }
}

/**
 * Returns the rotation that brings `points` closest to their previous positions. The rotation is
 * combined with a reflection if that gives a closer fit.
 *
 * Source: the orthogonal Procrustes problem in two dimensions.
 */
function procrustesAlignment(
  points: readonly Place[],
  previous: readonly (Place | undefined)[],
): (place: Place) => Place {
  // Sum the dot and cross products of the new and previous positions, which give the best rotation
  // angle. Do this twice: for the points as they are, and for the points mirrored in the x axis.
  let [cosine, sine, mirroredCosine, mirroredSine] = [0, 0, 0, 0];
  points.forEach(({ x, y }, index) => {
    const old = previous[index];
    if (old === undefined) return;
    cosine += x * old.x + y * old.y;
    sine += x * old.y - y * old.x;
    mirroredCosine += x * old.x - y * old.y;
    mirroredSine += x * old.y + y * old.x;
  });
  const isMirrored = Math.hypot(mirroredCosine, mirroredSine) > Math.hypot(cosine, sine);
  const angle = isMirrored ? Math.atan2(mirroredSine, mirroredCosine) : Math.atan2(sine, cosine);
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  return ({ x, y }) => {
    const side = isMirrored ? -y : y;
    return { x: x * cos - side * sin, y: x * sin + side * cos };
  };
}

/**
 * Chooses the landmarks, which are the members that all others are positioned relative to.
 * Farthest-point sampling spreads them across the cluster.
 */
function chooseLandmarks(members: readonly PlacedMember[]): readonly PlacedMember[] {
  const [first] = members;
  if (first === undefined || members.length <= LANDMARK_LIMIT) return members;
  const chosen = [first];
  const nearest = members.map(({ coordinate }) => distanceMs(coordinate, first.coordinate));
  while (chosen.length < LANDMARK_LIMIT) {
    const farthest = nearest.indexOf(nearest.reduce((one, other) => Math.max(one, other), 0));
    const next = members[farthest];
    if (next === undefined) break;
    chosen.push(next);
    members.forEach(({ coordinate }, index) => {
      const distance = distanceMs(coordinate, next.coordinate);
      if (distance < (nearest[index] ?? 0)) nearest[index] = distance;
    });
    nearest[farthest] = 0;
  }
  return chosen;
}

function placeLandmarks(landmarks: readonly PlacedMember[]): readonly PlacedMember[] {
  const wanted = landmarks.map(({ coordinate }) => distancesMs(coordinate, landmarks));
  let current = landmarks;
  for (let round = 0; round < LANDMARK_ROUNDS; round += 1) {
    current = current.map((placed, index) => ({
      ...placed,
      ...majorizationStep(placed, current, wanted[index] ?? []),
    }));
  }
  return current;
}

function placeAmong(
  coordinate: Coordinate,
  landmarks: readonly PlacedMember[],
  start?: Place,
): PlacedMember {
  const wanted = distancesMs(coordinate, landmarks);
  const nearest = wanted.indexOf(wanted.reduce((one, other) => Math.min(one, other), Infinity));
  const { x, y } = landmarks[nearest] ?? { x: 0, y: 0 };
  // Unless `start` is given, begin the search at a diagonal offset from the nearest landmark. The
  // offset matters if all landmarks lie on one line: a search that began on that line could never
  // leave it.
  const offsetMs = (wanted[nearest] ?? 0) * Math.SQRT1_2;
  let place: Place = start ?? { x: x + offsetMs, y: y + offsetMs };
  for (let round = 0; round < MEMBER_ROUNDS; round += 1) {
    const before = place;
    place = majorizationStep(before, landmarks, wanted);
    if (Math.hypot(place.x - before.x, place.y - before.y) < NOISE_MS) break;
  }
  return { x: place.x, y: place.y, coordinate };
}

/**
 * Performs one iteration of stress majorization (SMACOF). Returns an improved position for `place`,
 * whose distances to `others` are closer to the target distances in `wanted`.
 */
function majorizationStep(
  place: Place,
  others: readonly Place[],
  wanted: readonly number[],
): Place {
  let x = 0;
  let y = 0;
  let sum = 0;
  for (let index = 0; index < others.length; index += 1) {
    const other = others[index];
    if (other === undefined || other === place || wanted[index] === undefined) continue;
    const wantedMs = wanted[index] ?? 0;
    const dx = place.x - other.x;
    const dy = place.y - other.y;
    const length = Math.sqrt(dx * dx + dy * dy);
    const weight = 1 / Math.max(wantedMs, NOISE_MS);
    const stretch = length > 0 ? wantedMs / length : 0;
    x += weight * (other.x + dx * stretch);
    y += weight * (other.y + dy * stretch);
    sum += weight;
  }
  return sum === 0 ? place : { x: x / sum, y: y / sum };
}

function distancesMs(from: Coordinate, to: readonly PlacedMember[]): readonly number[] {
  return to.map(({ coordinate }) => distanceMs(from, coordinate));
}

function distanceMs(one: Coordinate, other: Coordinate): number {
  return areCompatible(one, other) ? estimatedRttSeconds(one, other) * 1_000 : 0;
}

function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((one, other) => one - other);
  return sorted[Math.floor(sorted.length * share)] ?? 0;
}
