/** The released `searchingSerf`, which accepts any `RunningSerf`. */
import type { SeedPollerMember } from "@x/swim/node/internal";
import { toSeedPollerMember } from "../../node/retry-join.ts";
import type { RunningSerf } from "../../node/running-serf.ts";

/** Adapts a member to the interface that the seed poller needs. */
export function searchingSerf(serf: RunningSerf): Omit<SeedPollerMember, "resolve"> {
  return toSeedPollerMember({
    localMember: serf.localMember,
    get members() {
      return serf.members;
    },
    get liveCount() {
      const counts = serf.stats();
      return Number(counts["members"]) - Number(counts["failed"]) - Number(counts["left"]);
    },
    join: (addresses, options) => serf.join(addresses, options),
  });
}
