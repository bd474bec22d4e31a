import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { handleCall } from "../src/call-handler.ts";
import { LabCluster } from "../src/lab-cluster.ts";
import type { Call, WorkerUpdate } from "../src/worker-messages.ts";

/** Advances the simulation until the call has ended. */
async function outcomeOf(lab: LabCluster, call: Call): Promise<WorkerUpdate> {
  const updates: WorkerUpdate[] = [];
  handleCall(lab, 1, call, (update) => updates.push(update));
  for (;;) {
    if (updates[0] !== undefined) return updates[0];
    lab.advance(500);
    await setImmediate();
  }
}

describe("a key rotation in the lab", () => {
  it("stops for a failed member, and names a way out that the dashboard has", async () => {
    const lab = new LabCluster({ memberCount: 6, seed: 1 }, 0, () => {});
    lab.advance(5_000);
    lab.kill(["web-2"]);
    lab.advance(20_000);

    expect(await outcomeOf(lab, { kind: "rotate-key" })).toMatchObject({
      reason: expect.stringMatching(/web-2 \(failed\).*'Mark as left'/),
    });
    await outcomeOf(lab, { kind: "force-leave", name: "web-2", prune: false });

    expect(await outcomeOf(lab, { kind: "rotate-key" })).toEqual({ kind: "result", id: 1 });
  });
});
