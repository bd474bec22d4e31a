import { beforeAll, describe, expect, it } from "vitest";
import { measureStorms, STORM_MEMBERS, type Storms } from "../src/storms/all-storms.ts";

describe("a thundering herd of 2,000 members", () => {
  let ours: Storms;
  let standard: Storms;

  beforeAll(async () => {
    ours = await measureStorms({ memberCount: STORM_MEMBERS, seed: 1, gossip: "default" });
    standard = await measureStorms({ memberCount: STORM_MEMBERS, seed: 1, gossip: "plain" });
  }, 7_200_000);

  it("delivers every ack, query response and key response", () => {
    expect([ours.query.acks, ours.query.answers, ours.key.replies]).toEqual([2_000, 2_000, 2_000]);
  });

  it("fetches a new service document within 2 s", () => {
    expect(ours.document.served).toBe(1_999);
  });

  it("starts no extra push/pull during a rolling deploy", () => {
    expect(ours.deploy.extraExchanges).toBe(0);
  });

  it("reports no more failures after a short partition than with standard gossip", () => {
    expect(ours.cut.failuresShown).toBeLessThanOrEqual(standard.cut.failuresShown);
  });

  it("drops no more datagrams than with standard gossip in any scenario", () => {
    const situations = Object.keys(ours) as (keyof Storms)[];

    expect(situations.filter((each) => ours[each].dropped > standard[each].dropped)).toEqual([]);
  });

  it("returns to low idle traffic after events from more senders than it can track", () => {
    expect(ours.senders.lackingCount).toBe(0);
    expect(ours.senders.bytesPerSecond).toBeLessThan(5_000);
  });

  it("spreads an event 20 times faster than with standard gossip", () => {
    expect(20 * ours.event.lastMs).toBeLessThanOrEqual(standard.event.lastMs);
  });
});
