/**
 * Carries `watchMembers` across the thread boundary by long polling.
 *
 * The worker keeps only the latest change of each member until the parent thread requests the next
 * batch. A blocked parent therefore builds up no backlog, and cannot lose a change to an overflow.
 */
import type { MemberThread } from "@x/swim/node/internal";
import type { MemberWatcher } from "../../members/member-registry.ts";
import type { Serf } from "../../serf.ts";

type Change = Parameters<MemberWatcher>;

interface Watch {
  readonly changes: Map<string, Change>;
  stop?: () => void;
  /** Completes the parent's pending request for changes. */
  wake?: () => void;
}

/** The worker's side, which collects the changes for each watcher in the parent thread. */
export class MemberChanges {
  readonly #member: Pick<Serf, "watchMembers">;
  readonly #watches = new Map<number, Watch>();
  #lastKey = 0;

  constructor(member: Pick<Serf, "watchMembers">) {
    this.#member = member;
  }

  /** Starts a watch. Returns its key, and the members that are suspected now. */
  open(): { readonly key: number; readonly suspects: readonly Change[] } {
    const watch: Watch = { changes: new Map() };
    watch.stop = this.#member.watchMembers((...change) => {
      watch.changes.set(change[0], change);
      watch.wake?.();
    });
    const key = (this.#lastKey += 1);
    this.#watches.set(key, watch);
    return { key, suspects: takeChanges(watch) };
  }

  /** Resolves with the pending changes, once there are any or the watch is closed. */
  async next(key: number): Promise<readonly Change[]> {
    const watch = this.#watches.get(key);
    if (watch === undefined) return [];
    if (watch.changes.size === 0) await new Promise<void>((resolve) => (watch.wake = resolve));
    return takeChanges(watch);
  }

  close(key: number): void {
    const watch = this.#watches.get(key);
    this.#watches.delete(key);
    watch?.stop?.();
    watch?.wake?.();
  }
}

function takeChanges({ changes }: Watch): readonly Change[] {
  const taken = [...changes.values()];
  changes.clear();
  return taken;
}

/** The parent's side. Returns a function that unsubscribes. */
export function watchThreadMembers(thread: MemberThread, watcher: MemberWatcher): () => void {
  if (thread.isEnded) return () => undefined;
  const { key, suspects } = thread.call<ReturnType<MemberChanges["open"]>>("changes.open");
  let isWatching = true;
  const ignoreEnd = (error: unknown): void => {
    if (!thread.isEnded) throw error;
  };
  const follow = async (): Promise<void> => {
    let changes = suspects;
    while (isWatching) {
      for (const change of changes) watcher(...change);
      changes = await thread.request("changes.next", [key]);
    }
  };
  follow().catch(ignoreEnd);
  return () => {
    isWatching = false;
    thread.request("changes.close", [key]).catch(ignoreEnd);
  };
}
