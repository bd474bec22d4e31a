/** Maintains a live catalogue of the cluster's services, using a member in this process. */
import type { MemberNews } from "@x/services/internal";
import {
  CatalogueReader,
  type FollowedServices,
  followedServices,
  type FollowServicesOptions,
  START_WAIT_MS,
  tryTcp,
} from "@x/services/node/internal";
import { onResolved, systemClock } from "@x/swim/internal";
import type { Clock } from "@x/swim/node";
import { argumentKinds, checkOptions } from "../../core/arguments.ts";
import type { Member } from "../../member.ts";
import { type HasMember, unwrapMember } from "../unwrap-member.ts";
import type { LocalSerf, RunningSerf } from "../running-serf.ts";
import { documentSourceOf, MemberNewsFeed } from "./member-update-feed.ts";

type Followed = RunningSerf &
  Partial<Pick<LocalSerf, "ready" | "isReady">> & { readonly clock?: Clock };

/**
 * Starts a live catalogue of the cluster's services, which stays up to date until you close it or
 * the member closes.
 *
 * The promise resolves once the service documents of the currently alive members have been fetched,
 * or after `waitMs`. Join the cluster before you call this, or the catalogue will initially lack
 * the other members' services.
 *
 * `@x/agent/services` exports a `followServices` that also accepts an RPC client.
 *
 * @param member - a running member, an agent, or a node returned by `startNode`.
 */
export async function followServices(
  member: Followed | HasMember<Followed>,
  options: FollowServicesOptions = {},
): Promise<FollowedServices<Member>> {
  const serf = unwrapMember("followServices", member);
  checkFollowOptions(options);
  const { clock = systemClock } = serf;
  // `makesTries` lets the catalogue test instances by connecting to them. It is off by default on a
  // simulated network, because these tests would open real sockets to made-up addresses.
  const { waitMs = START_WAIT_MS, makesTries = clock === systemClock, onWarning } = options;
  const reader = new CatalogueReader<Member>({
    ...documentSourceOf(serf),
    clock,
    tryConnection: makesTries ? tryTcp : undefined,
    warn: (text) => onWarning?.(text),
  });
  const observe = (update: MemberNews<Member>): void => {
    const exchange = serf.isReady === false ? "only-itself" : "done";
    reader.observe(update, { exchange, isReady: true, hasReachedNoPeer: false, reason: "" });
  };
  const feed = new MemberNewsFeed(serf, clock, observe);
  const noteReady = (): void => {
    feed.flush();
    observe({});
  };
  const unsubscribeReady = serf.ready && onResolved(serf.ready, noteReady);
  const unsubscribeClosed = onResolved(serf.closed, () => void followed.close());
  const followed = followedServices(reader.catalogue, {
    list: reader,
    rtts: async (names) => names.map((name) => serf.rtt(name)),
    async close() {
      unsubscribeReady?.();
      unsubscribeClosed();
      feed.close();
      reader.close();
    },
  });
  await reader.whenAllFetched(waitMs);
  return followed;
}

/**
 * Validates the options of `followServices`.
 *
 * @throws {TypeError} if an option has the wrong type. The message identifies the option.
 * @internal
 */
export function checkFollowOptions(options: FollowServicesOptions): void {
  const { number, flag, callback } = argumentKinds;
  checkOptions("followServices", options, {
    waitMs: number,
    makesTries: flag,
    onWarning: callback,
  });
}
