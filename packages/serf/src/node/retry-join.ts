/** Lets a member of Serf use the search of `@x/swim/node`: for the option `retryJoin`, and for the agent. */
import { type InitialJoinAttempts, type SearchingMember, startRetryJoin } from "@x/swim/internal";
import type { Transport } from "@x/swim/node";
import type { InProcessSerf } from "./in-process-serf.ts";
import type { RunningSerf } from "./running-serf.ts";
import type { StartSerfOptions } from "./start-options.ts";

/** What a search needs from a member. Its joins ask for no old events. */
export function searchingSerf(serf: RunningSerf): Omit<SearchingMember, "resolve"> {
  return {
    endpoint: serf.localMember.endpoint,
    liveCount() {
      const counts = serf.stats();
      return Number(counts["members"]) - Number(counts["failed"]) - Number(counts["left"]);
    },
    endpoints() {
      const { members } = serf;
      const withStatus = (...wanted: readonly string[]) =>
        members.filter(({ status }) => wanted.includes(status)).map(({ endpoint }) => endpoint);
      return { live: withStatus("alive", "leaving"), left: withStatus("left") };
    },
    join: (addresses, options) => serf.join(addresses, { ...options, ignoreOldEvents: true }),
  };
}

/** Does nothing without `retryJoin`. A member that has left refuses joins; the end comes when it closes. */
export function startSerfRetryJoin(
  serf: InProcessSerf,
  transport: Transport,
  options: StartSerfOptions,
): void {
  if (options.retryJoin === undefined) return;
  const { ignoreOldEvents = true } = options;
  const joinFirst: InitialJoinAttempts["join"] = ({ addresses }, joinOptions) =>
    serf.join(addresses, { ...joinOptions, ignoreOldEvents });
  const search = startRetryJoin(searchingSerf(serf), joinFirst, transport, {
    ...options,
    wait: serf,
  });
  void serf.closed.then(() => search.stop());
}
