import { describe, expect, it } from "vitest";
import { Cluster } from "../harness/cluster.ts";

const MEMBERS = 8;

describe("a member that can receive but not send", () => {
  // The muted member gets no acks, so it suspects its healthy peers. These durations heal the
  // partition around the time at which those suspicions expire, about 8 s beyond the 24 s suspicion
  // timeout. The member can then send again, and could spread its false dead claims.
  it.each(Array.from({ length: 12 }, (_, index) => 31_000 + 500 * index))(
    "causes no false positives on other members if the partition heals after %i ms",
    (mutedMs) => {
      const cluster = new Cluster({ seed: mutedMs });
      const [mute, ...others] = cluster.addMany(MEMBERS);
      cluster.joinAll();
      cluster.runFor(5_000);
      cluster.isBlocked = (from) => from.address === mute?.endpoint.address;
      cluster.runFor(mutedMs);
      cluster.isBlocked = () => false;
      cluster.runFor(15_000);

      const calledDead = others.flatMap(({ events }) =>
        events.flatMap((event) => (event.kind === "member-left" ? [event.member.name] : [])),
      );
      expect(calledDead.filter((name) => name !== mute?.name)).toEqual([]);
      const all = [...cluster.members.values()];
      const agree = (): boolean => all.every(({ swim }) => swim.memberCount === MEMBERS);
      expect(cluster.runUntil(agree, 45_000)).toBe(true);
    },
  );
});
