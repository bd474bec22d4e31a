/**
 * Tags for the instance state that a `service.NAME` port tag cannot express.
 *
 *     serf.services=HASH:LETTERS           the document hash, and one state letter per instance
 *     serf.drained.POSITION=REASON         the drain reason of an instance with the letter `d`
 *     serf.withheld=web:held,db:standby    the real states of port tags that show `critical`
 *
 * Each state letter is the initial of a state's name, such as `p` for `passing` or `d` for
 * `drained`. For forward compatibility, consumers ignore any further `:`-separated fields after
 * LETTERS, or after a state in `serf.withheld`.
 */
import type { Tags } from "../instance/service-tags.ts";
import { ANNOUNCED_STATES, type AnnouncedState } from "../instance/instance.ts";

/** The name of the tag that holds the document hash and the state letters. */
export const DOCUMENT_TAG = "serf.services";
/**
 * The name of the tag that lists the services that are `held` or on `standby`. A port tag cannot
 * express these states, and shows them as `critical`.
 */
export const WITHHELD_TAG = "serf.withheld";

const REASON_PREFIX = "serf.drained.";
const DOCUMENT_VALUE = /^([\w-]{1,64}):([^:]*)/;
/**
 * The state letter in the `serf.services` tag for an instance that consumers must skip: one without
 * a first check result. Every other letter is the initial of a state's name.
 */
const REMOVED_LETTER = "g";

/** The state of each instance, in service document order. Removed instances are `undefined`. */
type PositionStates = readonly (AnnouncedState | undefined)[];

/** The decoded `serf.services` tag. */
export interface DocumentTag {
  readonly hash: string;
  readonly states: PositionStates;
}

/** Whether the tag is `serf.services`, `serf.withheld` or `serf.drained.POSITION`. */
export function isStateTag(tag: string): boolean {
  return tag === DOCUMENT_TAG || tag === WITHHELD_TAG || tag.startsWith(REASON_PREFIX);
}

/** Encodes the `serf.services` tag. */
export function documentTag({ hash, states }: DocumentTag): Tags {
  return {
    [DOCUMENT_TAG]: `${hash}:${states.map((state) => state?.[0] ?? REMOVED_LETTER).join("")}`,
  };
}

/** Decodes the `serf.services` tag, or returns `undefined` if the member has no document. */
export function readDocumentTag(tags: Tags): DocumentTag | undefined {
  const [, hash, letters = ""] = DOCUMENT_VALUE.exec(tags[DOCUMENT_TAG] ?? "") ?? [];
  return hash === undefined ? undefined : { hash, states: Array.from(letters, readLetter) };
}

/** Returns the name of the tag that holds the drain reason for the instance at `position`. */
export function reasonTagName(position: number): string {
  return REASON_PREFIX + position;
}

/** Encodes the `serf.withheld` tag. The tag is omitted if no service is held or on standby. */
export function withheldTag(states: readonly (readonly [string, AnnouncedState])[]): Tags {
  const withheld = states.filter(([, state]) => state === "held" || state === "standby");
  return withheld.length === 0
    ? {}
    : { [WITHHELD_TAG]: withheld.map((pair) => pair.join(":")).join() };
}

/** Looks up a service in the `serf.withheld` tag. */
export function readWithheld(tags: Tags, service: string): "held" | "standby" | undefined {
  const entries = tags[WITHHELD_TAG]?.split(",").map((entry) => entry.split(":"));
  const state = entries?.find(([name]) => name === service)?.[1];
  return state === "held" || state === "standby" ? state : undefined;
}

/**
 * Decodes a state letter. An unknown letter, which a newer version might send, is read as `standby`
 * so that the instance receives no traffic.
 */
function readLetter(letter: string): AnnouncedState | undefined {
  if (letter === REMOVED_LETTER) return undefined;
  return ANNOUNCED_STATES.find((state) => state[0] === letter) ?? "standby";
}
