import { expect, it } from "vitest";
import { findLateAcks } from "../../src/doctor/collect/late-acks.ts";
import type { ProbeResult } from "../../src/doctor/collect/prober.ts";
import { find, self } from "../support/doctor-fixtures.ts";

function acks(delays: Record<string, number>): Map<string, ProbeResult> {
  return new Map(
    Object.entries(delays).map(([name, delayMs]) => [name, { delayMs, failure: undefined }]),
  );
}

it("reports a probe timeout that is below the round-trip time", async () => {
  const lateAcks = await findLateAcks(async () => acks({ b: 150 }), acks({ b: 900, c: 5 }), 100);

  expect(find({ lateAcks })).toMatchObject([
    {
      member: self.name,
      problem: expect.stringContaining("of 100ms is below the round-trip time to b,") as string,
      evidence: expect.stringContaining("150 ms") as string,
      fix: expect.stringContaining("300ms and probe_interval to at least 600ms") as string,
    },
  ]);
});

it("does not blame the probe timeout for a single late ack", async () => {
  const lateAcks = await findLateAcks(async () => acks({ b: 5 }), acks({ b: 900, c: 900 }), 100);

  expect(find({ lateAcks })).toEqual([]);
});
