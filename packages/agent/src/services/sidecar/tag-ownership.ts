/**
 * Tracks which of an agent's tags belong to one `serf check` process, and computes their values.
 * Other tags may come from the agent, the operator or another `serf check`, or be left over from a
 * previous process.
 */
import type { Tags } from "@x/serf";
import { type SendQuery, queryMember, isChecked } from "../../rpc/client/check-output-query.ts";
import {
  type Announcement,
  DOCUMENT_QUERY,
  DOCUMENT_TAG,
  isStateTag,
  SERF_CHECK_TAG,
  serfCheckServiceNames,
  serfCheckTag,
  readDocumentTag,
  readServiceTag,
  serviceTagName,
  WITHHELD_TAG,
} from "@x/services/internal";

/**
 * The maximum length, in characters, of the comma-separated list of services in `SERF_CHECK_TAG`.
 * It applies only if this process needs a service document. A service that does not fit in the list
 * gets no port tag, and appears only in the document.
 */
const LIST_LENGTH = 64;
const RESPONSE_TIMEOUT_MS = 1_000;

/** The instances that this `serf check` process wants to announce. */
interface TagClaim {
  /** The service names of the instances. */
  readonly names: readonly string[];
  /**
   * Builds the tags that announce the instances, given the agent's other tags.
   *
   * @throws {RangeError} if the other tags leave no room for the instances.
   */
  readonly announce: (otherTags: Tags) => Announcement;
}

/** The tags that this `serf check` process should set on the agent. */
export interface TagPlan extends Announcement {
  /**
   * Whether this process needs a service document but cannot publish it. A member can have only one
   * document, and another process already publishes it.
   */
  readonly isDocumentTaken: boolean;
}

/** Remembers which tags this process has set. */
export class TagOwnership {
  /**
   * The names of the port tags that this process owns. The tag of a removed service stays in this
   * set until it has been deleted from the agent.
   */
  readonly #portTags = new Set<string>();
  /**
   * The hashes of the service documents that this process owns. An older hash stays in this list
   * until the agent's tag has been updated, so that the tag is still recognised as this process's
   * own.
   */
  #hashes: readonly string[] = [];

  /**
   * Takes ownership of the orphaned tags of an earlier `serf check` process, so that the next tag
   * update deletes them. A tag counts as orphaned if no process responds to queries about its
   * service or document. Waiting for those responses takes up to two seconds.
   *
   * @returns the names of the orphaned port tags.
   */
  async takeOver(
    member: { readonly name: string; readonly tags: Tags },
    own: { readonly names: readonly string[]; readonly hash: string },
    sendQuery: SendQuery,
  ): Promise<readonly string[]> {
    const { name, tags } = member;
    for (const each of own.names) this.#portTags.add(serviceTagName(each));
    // Query twice, because a `serf check` process that is starting at the same moment misses the
    // first query.
    const isSilent = async (hasResponded: () => Promise<boolean>): Promise<boolean> =>
      !(await hasResponded()) && !(await hasResponded());
    const findPortTag = async (service: string): Promise<readonly string[]> => {
      if (!(await isSilent(() => isChecked(name, service, sendQuery)))) return [];
      this.#portTags.add(serviceTagName(service));
      return [serviceTagName(service)];
    };
    const findDocument = async (hash: string | undefined): Promise<readonly string[]> => {
      if (hash === undefined) return [];
      const payload = Buffer.from(`${hash} 0`);
      const query = { name: DOCUMENT_QUERY, payload, timeoutMs: RESPONSE_TIMEOUT_MS };
      const responds = async (): Promise<boolean> =>
        String(await queryMember(name, query, sendQuery)).startsWith(hash);
      if (hash === own.hash || (await isSilent(responds))) this.#hashes = [hash];
      return [];
    };
    const found = await Promise.all([
      ...serfCheckServiceNames(this.#others(tags)).map(findPortTag),
      findDocument(readDocumentTag(tags)?.hash),
    ]);
    return found.flat();
  }

  /**
   * Computes the tags that this process should set, given the agent's current tags.
   *
   * @throws {RangeError} if the instances do not fit beside the agent's other tags.
   */
  plan(present: Tags, { names, announce }: TagClaim): TagPlan {
    const claimed = new Set(names.map(serviceTagName));
    const others = this.#others(present, claimed);
    const announceFor = (listed: readonly string[]): Announcement => {
      const { tags, hasRoomForDrain } = announce({ ...others, ...serfCheckTag(others, listed) });
      // Set port tags only for the services listed in `SERF_CHECK_TAG`. If this process is killed,
      // the next process uses that list to find the leftover tags, so an unlisted tag would never
      // be deleted.
      const given = listed.filter((name) => serviceTagName(name) in tags);
      const isWanted = ([tag, value]: [string, string]): boolean =>
        isStateTag(tag) ? !(tag in others) : given.includes(readServiceTag(tag, value)?.name ?? "");
      const wanted = Object.fromEntries(Object.entries(tags).filter(isWanted));
      return { tags: { ...wanted, ...serfCheckTag(others, given) }, hasRoomForDrain };
    };
    const unique = [...new Set(names)];
    const fitting = unique.filter((_, at) => unique.slice(0, at + 1).join().length <= LIST_LENGTH);
    const needsDocument = (listed: readonly string[]): boolean => {
      try {
        return DOCUMENT_TAG in announce({ ...others, ...serfCheckTag(others, listed) }).tags;
      } catch (error) {
        if (error instanceof RangeError) return true;
        throw error;
      }
    };
    if (!needsDocument(unique)) return { ...announceFor(unique), isDocumentTaken: false };
    const { tags, hasRoomForDrain } = announceFor(fitting);
    return { tags, hasRoomForDrain, isDocumentTaken: DOCUMENT_TAG in others };
  }

  /** Returns the names of the tags that must be set or deleted to turn `present` into `wanted`. */
  differences(present: Tags, wanted: Tags): readonly string[] {
    const others = this.#others(present);
    const own = Object.keys(present).filter((tag) => !(tag in others));
    const all = new Set([...own, ...Object.keys(wanted), SERF_CHECK_TAG]);
    return [...all].filter((tag) => present[tag] !== wanted[tag]);
  }

  /** Records that these tags belong to this process. Call this before sending them to the agent. */
  claim(wanted: Tags): void {
    for (const [tag, value] of Object.entries(wanted)) {
      if (readServiceTag(tag, value) !== undefined) this.#portTags.add(tag);
    }
    const hash = readDocumentTag(wanted)?.hash;
    if (hash !== undefined && !this.#hashes.includes(hash)) this.#hashes = [...this.#hashes, hash];
  }

  /**
   * Releases the tags of removed services for other processes to use. Call this after the update
   * succeeds.
   */
  releaseAllExcept(wanted: Tags): void {
    for (const tag of this.#portTags) if (!(tag in wanted)) this.#portTags.delete(tag);
    this.#hashes = this.#hashes.filter((hash) => hash === readDocumentTag(wanted)?.hash);
  }

  #others(tags: Tags, claimed: ReadonlySet<string> = new Set()): Tags {
    const isOwnPortTag = (tag: string): boolean => this.#portTags.has(tag) || claimed.has(tag);
    const isOwn = ([tag, value]: [string, string]): boolean => {
      if (tag === DOCUMENT_TAG) return this.#hashes.includes(readDocumentTag(tags)?.hash ?? "");
      if (tag !== WITHHELD_TAG) return isOwnPortTag(tag);
      const named = value.split(",").map((entry) => serviceTagName(entry.split(":")[0] ?? ""));
      return named.every((each) => isOwnPortTag(each) || !(each in tags));
    };
    return Object.fromEntries(Object.entries(tags).filter((tag) => !isOwn(tag)));
  }
}
