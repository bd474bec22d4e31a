/**
 * Connects a Serf member to the seed poller of `@x/swim/node`, which keeps trying to join the
 * configured seeds in the background. The `retryJoin` option and the agent both use this.
 */
import {
  type InitialJoinAttempts,
  type SeedPollerMember,
  startRetryJoin,
} from "@x/swim/node/internal";
import type { Transport } from "@x/swim/node";
import type { InProcessSerf } from "./in-process-serf.ts";
import { memberLogs } from "./log-option.ts";
import type { StartSerfOptions } from "./start-options.ts";

/**
 * Adapts a member to the interface that the seed poller needs. Joins made through the adapter set
 * `ignoreOldEvents`, so a new member skips the user events sent before it joined.
 */
export function toSeedPollerMember(
  serf: Pick<InProcessSerf, "join" | "liveCount" | "localMember" | "members">,
): Omit<SeedPollerMember, "resolve"> {
  return {
    endpoint: serf.localMember.endpoint,
    liveCount: () => serf.liveCount,
    endpoints() {
      const { members } = serf;
      const withStatus = (...wanted: readonly string[]) =>
        members.filter(({ status }) => wanted.includes(status)).map(({ endpoint }) => endpoint);
      return { live: withStatus("alive", "leaving"), left: withStatus("left") };
    },
    join: (addresses, options) => serf.join(addresses, { ...options, ignoreOldEvents: true }),
  };
}

/**
 * Starts joining the `retryJoin` seeds in the background, if that option is set. Polling continues
 * until the member leaves or closes.
 */
export function startSerfRetryJoin(
  serf: InProcessSerf,
  transport: Transport,
  options: StartSerfOptions,
): void {
  if (options.retryJoin === undefined) return;
  const { ignoreOldEvents = true } = options;
  const joinFirst: InitialJoinAttempts["join"] = ({ addresses }, joinOptions) =>
    serf.join(addresses, { ...joinOptions, ignoreOldEvents });
  const search = startRetryJoin(toSeedPollerMember(serf), joinFirst, transport, {
    ...options,
    wait: serf,
    memberLog: memberLogs.get(serf),
  });
  stopWhenLeaving(serf, search);
  void serf.closed.then(() => search.stop());
}

/**
 * Stops the join retries when the member announces its leave. A call of `leave` is too early,
 * because it first hands off the member's events, which may need a join to succeed.
 */
export function stopWhenLeaving(serf: InProcessSerf, retries: { stop(): void }): void {
  serf.watchMembers(() => {
    if (serf.state !== "alive") queueMicrotask(() => retries.stop());
  });
}
