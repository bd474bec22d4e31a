/**
 * The members of the simulated cluster, and the distances between them: three data centres on three
 * continents.
 *
 * The members have realistic names and tags, so that the search box, the latency map and query
 * filters have useful data to work with.
 */
import type { Coordinate } from "@x/vivaldi";

interface PlannedMember {
  readonly name: string;
  readonly tags: Readonly<Record<string, string>>;
  /** A converged Vivaldi coordinate, as if the cluster had been running for a while. */
  readonly coordinate: Coordinate;
}

/**
 * The data centres' positions on a plane on which distance is RTT in milliseconds. The resulting
 * RTTs of 89, 158 and 222 ms resemble those between public cloud regions.
 */
const CENTRES = [
  { dc: "frankfurt", x: 92, y: 0 },
  { dc: "virginia", x: 181, y: 0 },
  { dc: "singapore", x: 0, y: 128 },
] as const;
const ROLES = ["web", "web", "db", "cache", "web", "worker"] as const;
/**
 * The number of rows and columns in the RTT matrix. A cluster can have more members than this,
 * because each member uses the row at its index modulo this number.
 */
const ROWS = 60;

/** Returns the name, tags and coordinate of the member at a zero-based index. */
export function plannedMember(index: number): PlannedMember {
  const { dc, x, y } = centreOf(index);
  const role = ROLES[Math.floor(index / CENTRES.length) % ROLES.length] ?? "web";
  const vector = [x / 1_000, y / 1_000, 0, 0, 0, 0, 0, 0];
  const height = accessMs(index) / 1_000;
  return {
    name: `${role}-${index + 1}`,
    tags: { role, dc },
    coordinate: { vector, error: 0.1, adjustment: 0, height },
  };
}

/** Returns the matrix of round-trip times between members, in milliseconds, for the simulator. */
export function roundTrips(): readonly (readonly number[])[] {
  return Array.from({ length: ROWS }, (_, from) =>
    Array.from({ length: ROWS }, (__, to) => {
      const [one, other] = [centreOf(from), centreOf(to)];
      return Math.hypot(one.x - other.x, one.y - other.y) + accessMs(from) + accessMs(to);
    }),
  );
}

function centreOf(index: number): (typeof CENTRES)[number] {
  return CENTRES[index % CENTRES.length] ?? CENTRES[0];
}

/**
 * The latency of a member's link to its data centre's network. It varies from member to member, as
 * if they were connected to different switches.
 */
function accessMs(index: number): number {
  return 0.2 + (((index % ROWS) * 7) % 11) / 10;
}
