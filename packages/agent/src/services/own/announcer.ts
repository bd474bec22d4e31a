/** Keeps the positions and the document of a member's instances, and makes their tags. */
import type { Tags } from "@x/serf";
import {
  type AnnouncedInstance,
  type Announcement,
  announcement,
  type HashedDocument,
  type InstanceFields,
} from "@x/serf/services";
import { hashedDocument } from "@x/serf/services/node";
import { placeIds, type Position } from "./positions.ts";

/** One version of a member's instances. A change makes a new one, so it can be tried first. */
export class Announcer {
  readonly document: HashedDocument;
  readonly #positions: readonly Position[];
  readonly #instances: readonly (InstanceFields | undefined)[];

  /** @throws {RangeError} if one member cannot have all these instances. */
  constructor(instances: readonly InstanceFields[] = [], before?: Announcer) {
    const byId = new Map(instances.map((fields) => [fields.id, fields]));
    const earlier = before === undefined ? [] : before.#positions;
    this.#positions = placeIds(earlier, [...byId.keys()], performance.now());
    this.#instances = this.#positions.map((id) =>
      typeof id === "string" ? byId.get(id) : undefined,
    );
    this.document = hashedDocument(this.#instances);
  }

  /** @throws {RangeError} if the other tags leave no room. */
  announce(
    otherTags: Tags,
    stateOf: (fields: InstanceFields) => Omit<AnnouncedInstance, "fields">,
  ): Announcement {
    const instances = this.#instances.map((fields) => fields && { ...stateOf(fields), fields });
    return announcement({ instances, hash: this.document.hash, otherTags });
  }
}

/**
 * A start, a reload and a registration leave room to drain the member.
 *
 * @throws {RangeError} if there is none.
 */
export function requireDrainRoom({ hasRoomForDrain }: Announcement): void {
  if (hasRoomForDrain) return;
  throw new RangeError(
    "Tags and services do not fit into the limit of 512 bytes: they leave no room for a drain. " +
      "Use fewer or shorter tags or services",
  );
}
