/** Gives a running member the tags of its newest state, at a limited pace. */
import { isDeepStrictEqual } from "node:util";
import { type MemberState, RecentDocuments, tagsWhere } from "@x/services/internal";
import { TokenBucket } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import type { Tags } from "../../member.ts";
import type { RunningSerf } from "../running-serf.ts";

/** Each announcement reaches every member, and a new document costs each reader a fetch. */
const ANNOUNCEMENTS_PER_SECOND = 20;

/** What an announcer needs. @internal */
export interface AnnouncerPorts {
  readonly clock: Clock;
  readonly state: () => MemberState;
  /** Gets the error of an announcement that nobody waits for. */
  readonly onFailure: (error: Error) => void;
}

/** Announces the states of one member. @internal */
export class TagAnnouncer {
  /** Those that readers may have heard of. */
  readonly documents: RecentDocuments = new RecentDocuments();
  readonly #serf: RunningSerf;
  readonly #clock: Clock;
  readonly #state: () => MemberState;
  readonly #onFailure: (error: Error) => void;
  readonly #rateLimit = new TokenBucket(ANNOUNCEMENTS_PER_SECOND);
  readonly #waiters: (() => void)[] = [];
  /** The tags of the state that was announced last, and what the member has made of them. */
  #announced: Tags;
  #memberTags: Tags;
  #timer: { cancel(): void } | undefined;

  /** @param started - the state with whose tags the member has started. */
  constructor(serf: RunningSerf, started: MemberState, ports: AnnouncerPorts) {
    this.#serf = serf;
    this.#announced = started.tags;
    this.#memberTags = serf.localMember.tags;
    this.#clock = ports.clock;
    this.#state = ports.state;
    this.#onFailure = ports.onFailure;
    this.documents.add(started.document);
  }

  /**
   * Finds what the surrounding program has changed on the member itself since the last call.
   *
   * @returns these tags with the same changes; `undefined` if there is none.
   */
  withExternalChanges(tags: Tags): Tags | undefined {
    const [known, present] = [this.#memberTags, this.#serf.localMember.tags];
    if (isDeepStrictEqual(known, present)) return undefined;
    this.#memberTags = present;
    return {
      ...tagsWhere(tags, (tag) => Object.hasOwn(present, tag) || !Object.hasOwn(known, tag)),
      ...tagsWhere(present, (tag, value) => known[tag] !== value),
    };
  }

  /** Announces at once, or after a moment together with further changes. */
  announceSoon(): void {
    if (this.#timer !== undefined) return;
    if (this.#state().tags !== this.#announced) {
      if (!this.#rateLimit.take(this.#clock.nowMs())) return this.#scheduleAnnouncement();
      this.announce().catch(this.#onFailure);
    }
    this.#resolveWaiters();
  }

  /** Resolves when the member has the tags of a change that waits for its turn. */
  async whenApplied(): Promise<void> {
    if (this.#timer !== undefined)
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
  }

  /**
   * The member has the tags when this returns.
   *
   * @param options - `isRepeated` also sends tags that the member has already.
   * @returns a promise that resolves when the cluster has been told.
   */
  async announce(options: { readonly isRepeated?: boolean } = {}): Promise<void> {
    const { tags, document } = this.#state();
    this.#announced = tags;
    this.documents.add(document);
    if (!options.isRepeated && isDeepStrictEqual({ ...tags }, { ...this.#serf.localMember.tags }))
      return;
    const told = this.#serf.setTags(tags, { mayEndDrain: true });
    this.#memberTags = this.#serf.localMember.tags;
    await told;
  }

  close(): void {
    this.#timer?.cancel();
    this.#resolveWaiters();
  }

  #scheduleAnnouncement(): void {
    this.#timer = this.#clock.startTimer(() => {
      this.#timer = undefined;
      this.announceSoon();
    }, 1_000 / ANNOUNCEMENTS_PER_SECOND);
  }

  #resolveWaiters(): void {
    for (const resolve of this.#waiters.splice(0)) resolve();
  }
}
