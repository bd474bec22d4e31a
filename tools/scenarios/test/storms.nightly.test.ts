import { beforeAll, describe, expect, it } from "vitest";
import { measureStorms, STORM_MEMBERS, type Storms } from "../src/storms/all-storms.ts";

describe("2,000 members that react to the same news", () => {
  let ours: Storms;
  let plain: Storms;

  beforeAll(async () => {
    ours = await measureStorms({ memberCount: STORM_MEMBERS, seed: 1, gossip: "default" });
    plain = await measureStorms({ memberCount: STORM_MEMBERS, seed: 1, gossip: "plain" });
  }, 7_200_000);

  it("all get their acks, answers and key replies through", () => {
    expect([ours.query.acks, ours.query.answers, ours.key.replies]).toEqual([2_000, 2_000, 2_000]);
  });

  it("all have a new document after 2 s", () => {
    expect(ours.document.served).toBe(1_999);
  });

  it("make no extra exchange during a rolling deploy", () => {
    expect(ours.deploy.extraExchanges).toBe(0);
  });

  it("show no more failures after a short cut than with plain gossip", () => {
    expect(ours.cut.failuresShown).toBeLessThanOrEqual(plain.cut.failuresShown);
  });

  it("drop no more datagrams than with plain gossip, in any situation", () => {
    const situations = Object.keys(ours) as (keyof Storms)[];

    expect(situations.filter((each) => ours[each].dropped > plain[each].dropped)).toEqual([]);
  });

  it("come to rest after more senders than they count", () => {
    expect(ours.senders.lackingCount).toBe(0);
    expect(ours.senders.bytesPerSecond).toBeLessThan(5_000);
  });

  it("have an event 20 times sooner than with plain gossip", () => {
    expect(20 * ours.event.lastMs).toBeLessThanOrEqual(plain.event.lastMs);
  });
});
