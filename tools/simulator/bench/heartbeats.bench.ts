/** Measures the simulator's overhead by running a trivial protocol for ten virtual seconds. */
import { test } from "vitest";
import { TimedEvent, VirtualClock } from "@x/simulator";
import { heartbeatCluster } from "../test/support/heartbeat-cluster.ts";

const TEN_SECONDS = { iterations: 5, time: 0, warmupIterations: 1, warmupTime: 0 };

// Each member sends five datagrams per second, which is more than a member of an idle SWIM cluster
// sends.
test("ten seconds of heartbeats, 5 a second from each member", async ({ bench }) => {
  for (const memberCount of [100, 1_000]) {
    const unhashed = heartbeatCluster(memberCount, { fanOut: 5, timeline: { digest: false } });
    const hashed = heartbeatCluster(memberCount, { fanOut: 5 });
    const bad = heartbeatCluster(memberCount, {
      fanOut: 5,
      network: {
        latency: { kind: "log-normal", medianMs: 20, sigma: 0.5 },
        jitterMs: 5,
        lossRatio: 0.05,
        duplicateRatio: 0.05,
        bandwidthBytesPerSecond: 1_000_000,
      },
    });
    await bench(`${memberCount} members, without digest`, () => unhashed.runFor(10_000)).run(
      TEN_SECONDS,
    );
    await bench(`${memberCount} members`, () => hashed.runFor(10_000)).run(TEN_SECONDS);
    await bench(`${memberCount} members, a bad network`, () => bad.runFor(10_000)).run(TEN_SECONDS);
  }
});

test("event queue", async ({ bench }) => {
  const clock = new VirtualClock();
  for (let index = 0; index < 50_000; index += 1) {
    const event = new TimedEvent((nowMs) => clock.schedule(event, nowMs + 1 + (index % 97)));
    clock.schedule(event, 1);
  }
  await bench("one event with 50,000 due", () => {
    clock.fireNext();
  }).run();
});
