/**
 * A member has one document, and so one list of instances. The member of an agent has the agent's list,
 * which a program's instances join. Any other member gets a list of its own: `standalone-service-list.ts`.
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

/** The reason of the drain with which a program stops. @internal */
export const STOP_REASON = "stopping";

/** Keeps and announces the state of a member's services. A refused change throws a `RangeError`. @internal */
export interface ServiceList {
  readonly state: MemberState;
  readonly documents: RecentDocuments;
  /** Applies a change, and announces it soon. */
  apply(change: MemberChange): AcceptedChange;
  /** Announces the state at once. Resolves when the cluster has been told. */
  announce(): Promise<void>;
  /**
   * For a `setTags` that is under way: withdraws these instances of the program, or changes nothing.
   *
   * @returns the tags of the remaining instances, with the given ones.
   */
  fit(otherTags: Tags, withdrawn: readonly string[]): Tags;
  /** Drains the member until its process ends. Resolves when the cluster has been told. */
  drainForStop(): Promise<void>;
}

/** The lists of the members that belong to an agent. @internal */
export const agentLists: WeakMap<RunningSerf, ServiceList> = new WeakMap();

/** The tags may be an old copy of the member's. The core itself takes out the port tags of its instances. */
export function otherTagsOf(tags: Tags, { documents, state }: ServiceList): Tags {
  return tagsWhere(tags, (tag) => {
    if (tag === DOCUMENT_TAG) return !documents.has(readDocumentTag(tags)?.hash ?? "");
    return (
      tag !== WITHHELD_TAG || !fieldsOf(state).some(({ service }) => readWithheld(tags, service))
    );
  });
}
