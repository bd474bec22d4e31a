import { Serf } from "@x/serf";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/cluster.ts";

const MEMBERS = 16;
const SECONDS = 5;
/** In the first second members learn how many events there are. It is not counted. */
const WARM_UP_SECONDS = 1;

describe("steady user events among 16 members", () => {
  // The limits are what the plain policy needs with the same events.
  it.each([
    { perSecond: 1, datagramsPerMinute: 536, usualMs: 10, longestMs: 20 },
    { perSecond: 10, datagramsPerMinute: 1_020, usualMs: 10, longestMs: 20 },
    // The collector gathers them for 120 ms.
    { perSecond: 100, datagramsPerMinute: 1_020, usualMs: 70, longestMs: 200 },
  ])(
    "reach everybody soon, in fewer datagrams than with the plain policy: $perSecond per second",
    ({ datagramsPerMinute, longestMs, perSecond, usualMs }) => {
      const sentMs = new Map<string, number>();
      const toAllMs = new Map<string, number>();
      let heardCount = 0;
      const cluster = new Cluster({
        seed: 3,
        layer: "serf",
        digest: false,
        keepEvents: 8,
        onEvent: (_name, event, nowMs) => {
          if (event.kind !== "user") return;
          heardCount += 1;
          toAllMs.set(event.name, nowMs - (sentMs.get(event.name) ?? -Infinity));
        },
      });
      cluster.addMany(MEMBERS);
      for (let index = 1; index < MEMBERS; index += 1) cluster.join(`m${index}`, "m0");
      // Until the news of the joins has ended.
      cluster.simulation.runFor(40_000);

      const eventCount = (WARM_UP_SECONDS + SECONDS) * perSecond;
      for (let index = 0; index < eventCount; index += 1) {
        const name = `event${index}`;
        cluster.simulation.after((index * 1_000) / perSecond, () => {
          sentMs.set(name, cluster.nowMs);
          cluster.simulation.call(`m${(index * 7) % MEMBERS}`, (core, nowMs) => {
            if (core instanceof Serf) {
              core.userEvent(name, new Uint8Array(20), { coalesce: false }, nowMs);
            }
          });
        });
      }
      cluster.simulation.runFor(WARM_UP_SECONDS * 1_000);
      const before = cluster.simulation.traffic().datagramsSent;
      cluster.simulation.runFor(SECONDS * 1_000);
      const sent = cluster.simulation.traffic().datagramsSent - before;
      cluster.simulation.runFor(longestMs);

      const times = [...toAllMs.values()].toSorted((a, b) => a - b);
      expect(heardCount).toBe(MEMBERS * eventCount);
      expect(times[eventCount >> 1]).toBeLessThanOrEqual(usualMs);
      expect(times.at(-1)).toBeLessThanOrEqual(longestMs);
      expect((sent / MEMBERS / SECONDS) * 60).toBeLessThanOrEqual(datagramsPerMinute);
    },
  );
});

describe("a sudden stream of 5,000 user events per second", () => {
  it.each(["m0", "m1"])("loses none on the way from %s to the other member", (sender) => {
    let heardCount = 0;
    const cluster = new Cluster({
      seed: 3,
      layer: "serf",
      digest: false,
      onEvent: (name, event) => {
        if (event.kind === "user" && name !== sender) heardCount += 1;
      },
    });
    cluster.addMany(2);
    cluster.join("m1", "m0");
    cluster.simulation.runFor(5_000);

    for (let index = 0; index < 5_000; index += 1) {
      cluster.simulation.call(sender, (core, nowMs) => {
        if (core instanceof Serf)
          core.userEvent(`e${index}`, undefined, { coalesce: false }, nowMs);
      });
      cluster.simulation.runFor(0.2);
    }
    cluster.simulation.runFor(1_000);

    expect(heardCount).toBe(5_000);
  });
});
