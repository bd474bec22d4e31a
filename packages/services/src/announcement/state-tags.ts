/**
 * The tags that say more of the states of instances than `service.NAME` can.
 *
 *     serf.services=HASH:LETTERS           the member's document, and a letter for each position
 *     serf.drained.POSITION=REASON         why the instance with the letter `d` is drained
 *     serf.withheld=web:held,db:standby    why the tags `service.NAME` say `critical`
 *
 * Readers accept further fields behind those they know.
 */
import type { Tags } from "../instance/service-tags.ts";
import { ANNOUNCED_STATES, type AnnouncedState } from "../instance/instance.ts";

/** The name of the tag with the hash and the letters. */
export const DOCUMENT_TAG = "serf.services";
/** The name of the tag that says why port tags are `critical`. */
export const WITHHELD_TAG = "serf.withheld";

const REASON_PREFIX = "serf.drained.";
const DOCUMENT_VALUE = /^([\w-]{1,64}):([^:]*)/;
/** The letter of a state is its first. With this one, earlier members keep the place of a removed instance. */
const REMOVED_LETTER = "g";

/** The states by position; `undefined` where an instance is gone. */
export type PositionStates = readonly (AnnouncedState | undefined)[];

/** What the tag `serf.services` says. */
export interface DocumentTag {
  readonly hash: string;
  readonly states: PositionStates;
}

/** Whether a tag of this name is one of the three above. */
export function isStateTag(tag: string): boolean {
  return tag === DOCUMENT_TAG || tag === WITHHELD_TAG || tag.startsWith(REASON_PREFIX);
}

/** The tag `serf.services`. */
export function documentTag({ hash, states }: DocumentTag): Tags {
  return {
    [DOCUMENT_TAG]: `${hash}:${states.map((state) => state?.[0] ?? REMOVED_LETTER).join("")}`,
  };
}

/** @returns `undefined` if the member has no document. */
export function readDocumentTag(tags: Tags): DocumentTag | undefined {
  const [, hash, letters = ""] = DOCUMENT_VALUE.exec(tags[DOCUMENT_TAG] ?? "") ?? [];
  return hash === undefined ? undefined : { hash, states: Array.from(letters, readLetter) };
}

/** The name of the tag with the reason why the instance at a position is drained. */
export function reasonTagName(position: number): string {
  return REASON_PREFIX + position;
}

/** The tag `serf.withheld` for these states by service; no tag if none is held or on standby. */
export function withheldTag(states: readonly (readonly [string, AnnouncedState])[]): Tags {
  const withheld = states.filter(([, state]) => state === "held" || state === "standby");
  return withheld.length === 0
    ? {}
    : { [WITHHELD_TAG]: withheld.map((pair) => pair.join(":")).join() };
}

/** Why the tag `service.NAME` of a service says `critical`, if the tag `serf.withheld` knows. */
export function readWithheld(tags: Tags, service: string): "held" | "standby" | undefined {
  const entries = tags[WITHHELD_TAG]?.split(",").map((entry) => entry.split(":"));
  const state = entries?.find(([name]) => name === service)?.[1];
  return state === "held" || state === "standby" ? state : undefined;
}

/** A letter of a later version must not bring traffic, not even as a last resort. */
function readLetter(letter: string): AnnouncedState | undefined {
  if (letter === REMOVED_LETTER) return undefined;
  return ANNOUNCED_STATES.find((state) => state[0] === letter) ?? "standby";
}
