/** Whether a member's tags have room for its services in every state, and for a drain. */
import type { Tags } from "@x/serf";
import { drainTagName, isDrainTag, serviceTags } from "@x/serf/services";
import type { DeclaredService } from "./declared-service.ts";

/** Source: Serf specification §8.1. */
const TAG_BYTES_LIMIT = 512;
/** The length of a reason for which a start leaves room. */
const REASON_BYTES = 31;

/**
 * For a change of tags. `critical` is the longest state, so without this a service could be unable to
 * announce its failure.
 *
 * @throws {RangeError} if they could exceed the limit.
 */
export function checkRoom(services: readonly DeclaredService[], tags: Tags): void {
  checkLength(services, tags, "the services in their longest state");
}

/**
 * For a start or reload: also asks for room to drain the member or any one service.
 *
 * @throws {RangeError} if they could exceed the limit.
 */
export function checkRoomWithDrain(services: readonly DeclaredService[], tags: Tags): void {
  const [longest] = services.map(({ name }) => name).sort((a, b) => b.length - a.length);
  const undrained = Object.fromEntries(Object.entries(tags).filter(([tag]) => !isDrainTag(tag)));
  const drained = { ...undrained, [drainTagName(longest)]: "x".repeat(REASON_BYTES) };
  checkLength(services, drained, "the services in their longest state and room for a drain");
  checkRoom(services, tags);
}

function checkLength(services: readonly DeclaredService[], tags: Tags, what: string): void {
  if (services.length === 0) return;
  const critical = serviceTags(
    services.map(({ name, port }) => ({ name, port, check: "critical" })),
  );
  const byteCount = encodedLength({ ...tags, ...critical });
  if (byteCount <= TAG_BYTES_LIMIT) return;
  throw new RangeError(
    `Tags and services do not fit into the limit of ${TAG_BYTES_LIMIT} bytes: with ${what} they ` +
      `need ${byteCount}. Use fewer or shorter tags or services`,
  );
}

/** A marker, the header of a msgpack map, and each text with its header. */
function encodedLength(tags: Tags): number {
  const texts = Object.entries(tags).flat();
  const lengths = texts.map((text) => Buffer.byteLength(text));
  const start = 1 + (texts.length / 2 < 16 ? 1 : 3);
  return lengths.reduce((sum, length) => sum + (length < 32 ? 1 : 3) + length, start);
}
