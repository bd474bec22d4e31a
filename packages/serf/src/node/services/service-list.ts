/**
 * The interface to a member's service instances. A member publishes one service document, so it has
 * exactly one list. Inside an agent, the application shares the agent's list. Other members use
 * `standalone-service-list.ts`.
 */
import {
  type AcceptedChange,
  DOCUMENT_TAG,
  fieldsOf,
  type MemberChange,
  type MemberState,
  readDocumentTag,
  readWithheld,
  type RecentDocuments,
  tagsWhere,
  WITHHELD_TAG,
} from "@x/services/internal";
import type { Tags } from "../../member.ts";
import type { RunningSerf } from "../running-serf.ts";

/** The drain reason used during an application's graceful shutdown. @internal */
export const STOP_REASON = "stopping";

/** Stores and announces a member's services. An invalid change throws a `RangeError`. @internal */
export interface ServiceList {
  readonly state: MemberState;
  readonly documents: RecentDocuments;
  /** Applies a change, and announces it soon. */
  apply(change: MemberChange): AcceptedChange;
  /** Announces the state immediately, and resolves once it has been broadcast. */
  announce(): Promise<void>;
  /**
   * Prepares a `setTags` call by withdrawing the given instances. If it throws, nothing changes.
   *
   * @returns `otherTags` merged with the tags of the remaining instances.
   */
  fit(otherTags: Tags, withdrawn: readonly string[]): Tags;
  /** Drains the member until its process exits, and resolves once the drain has been broadcast. */
  drainForStop(): Promise<void>;
}

/** Maps each agent's member to the agent's service list. @internal */
export const agentLists: WeakMap<RunningSerf, ServiceList> = new WeakMap();

/**
 * Strips the document and withheld tags that this list generated, including outdated values from an
 * old copy of the member's tags. Port tags are left for `applyChange` to strip.
 */
export function otherTagsOf(tags: Tags, { documents, state }: ServiceList): Tags {
  return tagsWhere(tags, (tag) => {
    if (tag === DOCUMENT_TAG) return !documents.has(readDocumentTag(tags)?.hash ?? "");
    return (
      tag !== WITHHELD_TAG || !fieldsOf(state).some(({ service }) => readWithheld(tags, service))
    );
  });
}
