/**
 * The own member as the source of a `CatalogueReader`: it brings the changes of its list, and asks for documents.
 *
 * Events would not do: they may wait seconds for others to be coalesced with, and there is none for a
 * member that begins to leave.
 */
import type { Clock } from "@x/swim/node";
import type { Member } from "../../member.ts";
import type { Serf } from "../../serf.ts";
import type { MemberNews } from "@x/services/internal";
import type { RunningSerf } from "../running-serf.ts";
import { DeadlineTimer, type DocumentSource } from "@x/services/node/internal";

/** How often the list of a member in another thread is looked at, in milliseconds. */
const POLL_INTERVAL_MS = 100;

type WatchedSerf = Pick<RunningSerf, "localMember" | "members" | "memberRevision"> &
  Partial<Pick<Serf, "watchMembers">>;

/** Asks for documents with the queries of a running member. @internal */
export function documentSourceOf(serf: Pick<RunningSerf, "query">): DocumentSource {
  return {
    ask: async ({ name, payload, ...query }) => serf.query(name, payload, query),
    isDirect: () => true,
  };
}

/** Watches a running member's list, and hands on the members that have changed. @internal */
export class MemberNewsFeed {
  readonly #serf: WatchedSerf;
  readonly #onNews: (news: MemberNews<Member>) => void;
  readonly #changed = new Map<string, Member | undefined>();
  readonly #suspects = new Set<string>();
  readonly #stop: () => void;
  #revision = Number.NaN;

  /** @param onNews - gets the whole list at once, and then what has changed. */
  constructor(serf: WatchedSerf, clock: Clock, onNews: (news: MemberNews<Member>) => void) {
    this.#serf = serf;
    this.#onNews = onNews;
    this.#stop =
      serf.watchMembers?.((...news) => this.#queueChange(...news)) ?? this.#startPolling(clock);
    this.#sendAll();
  }

  close(): void {
    this.#stop();
    this.#changed.clear();
  }

  /** The changes of one packet or exchange arrive together, when the member has handled it. */
  #queueChange(name: string, member: Member | undefined, isSuspected: boolean): void {
    if (this.#changed.size === 0) queueMicrotask(() => this.flush());
    if (isSuspected) this.#suspects.add(name);
    else this.#suspects.delete(name);
    this.#changed.set(name, member);
  }

  /** Hands on now what it has noted. */
  flush(): void {
    const changed = [...this.#changed];
    if (changed.length === 0) return;
    this.#changed.clear();
    this.#onNews({
      members: changed.flatMap(([, member]) => member ?? []),
      removed: changed.filter(([, member]) => member === undefined).map(([name]) => name),
      suspects: this.#suspects,
    });
  }

  #sendAll(): void {
    const { localMember, members, memberRevision } = this.#serf;
    this.#revision = memberRevision;
    this.#onNews({ self: localMember.name, members, isComplete: true });
  }

  #startPolling(clock: Clock): () => void {
    const alarm = new DeadlineTimer(clock, () => {
      alarm.set(clock.nowMs() + POLL_INTERVAL_MS);
      if (this.#serf.memberRevision !== this.#revision) this.#sendAll();
    });
    alarm.set(clock.nowMs() + POLL_INTERVAL_MS);
    return () => alarm.cancel();
  }
}
