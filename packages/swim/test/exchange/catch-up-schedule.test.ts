import type { Member } from "@x/swim";
import { describe, expect, it } from "vitest";
import { asked, entries, joined, state } from "../harness/push-pull-helpers.ts";

describe("catch-up push/pulls", () => {
  it.each([
    [
      "vetoAlive",
      { delegate: { vetoAlive: ({ name }: Member) => (name === "m39" ? "no" : undefined) } },
    ],
    ["memberLimit", { memberLimit: 40 }],
  ])("end although every response lists a member that %s rejects", (_what, settings) => {
    const core = joined(40, { pushPullIntervalMs: 3_600_000, ...settings });

    for (let count = 0; count < 2; count += 1) {
      core.advance(2_000);
      core.answer(asked(core).streamId, state(entries(40)));
    }
    core.advance(60_000);

    expect(core.swim.member("m39")).toBeUndefined();
    expect(core.reportsOf("push-pull-started").filter(({ isExtra }) => isExtra)).toHaveLength(2);
  });
});
