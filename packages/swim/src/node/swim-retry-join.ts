/** Runs the option `retryJoin` for a member that `startSwim` has started. */
import type { Endpoint } from "../endpoint.ts";
import { addressKey } from "../exchange/address-key.ts";
import type { InitialJoinAttempts, SearchingMember } from "./joining/seed-poller.ts";
import { type RetryJoinSetup, startRetryJoin } from "./joining/retry-join.ts";
import type { RunningSwim } from "./running-swim.ts";
import type { Transport } from "./transport/transport.ts";

/** How many addresses of members that left are remembered; the latest ones. */
const LEFT_ADDRESS_LIMIT = 1_024;

/** Does nothing without `retryJoin`. It ends when the member leaves or closes. */
export function startSwimRetryJoin(
  swim: RunningSwim,
  transport: Transport,
  options: RetryJoinSetup,
): void {
  if (options.retryJoin === undefined) return;
  // The member table forgets a member soon after it has left.
  const left = new Map<string, Endpoint>();
  const follow = async (): Promise<void> => {
    for await (const event of swim.events()) {
      // A join would bring this member back.
      if (swim.localMember.state === "left") break;
      if (event.kind !== "member-left" && event.kind !== "member-joined") continue;
      const { endpoint, state } = event.member;
      left.delete(addressKey(endpoint));
      if (state === "left") left.set(addressKey(endpoint), endpoint);
      const [oldest = ""] = left.keys();
      if (left.size > LEFT_ADDRESS_LIMIT) left.delete(oldest);
    }
    poller.stop();
  };
  const member: Omit<SearchingMember, "resolve"> = {
    endpoint: swim.localMember.endpoint,
    liveCount: () => swim.members.length,
    endpoints: () => ({
      live: swim.members.map(({ endpoint }) => endpoint),
      left: [...left.values()],
    }),
    join: (addresses, joinOptions) => swim.join(addresses, joinOptions),
  };
  const joinFirst: InitialJoinAttempts["join"] = (list, each) => swim.join(list.addresses, each);
  const poller = startRetryJoin(member, joinFirst, transport, options);
  void follow();
}
