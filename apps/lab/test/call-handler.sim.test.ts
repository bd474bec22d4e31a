import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { handleCall } from "../src/call-handler.ts";
import { LabCluster } from "../src/lab-cluster.ts";
import type { Call, WorkerUpdate } from "../src/worker-messages.ts";

const rotation = (...assumeGone: string[]): Call => ({
  kind: "rotate-key",
  assumed: { assumeKeyring: [], assumeGone },
});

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

describe("a call whose member is killed", () => {
  const query = { name: "uptime", payload: "", nodes: [], tags: {}, timeoutMs: undefined };

  it.each<Call>([
    rotation(),
    { kind: "list-keys" },
    { kind: "query", query },
    { kind: "force-leave", name: "web-2", prune: false },
  ])("fails once if it is $kind, and does not block a later rotation", async (call) => {
    const lab = new LabCluster({ memberCount: 6, seed: 1 }, 0, () => {});
    lab.advance(5_000);
    const updates: WorkerUpdate[] = [];
    handleCall(lab, 7, call, (update) => updates.push(update));
    await setImmediate();

    for (let count = 0; count < 2; count += 1) {
      lab.kill([lab.watched]);
      lab.revive([lab.watched]);
      lab.advance(20_000);
    }

    expect(await outcomeOf(lab, rotation())).toEqual({ kind: "result", id: 1 });
    expect(updates.filter(({ kind }) => kind !== "reply")).toEqual([
      { kind: "refused", id: 7, reason: "web-1 was killed. Your request may still take effect." },
    ]);
  });
});

describe("a key rotation in the lab", () => {
  it("stops for a failed member, names a way out, and asks once it has left", async () => {
    const lab = new LabCluster({ memberCount: 6, seed: 1 }, 0, () => {});
    lab.advance(5_000);
    lab.kill(["web-2"]);
    lab.advance(20_000);

    expect(await outcomeOf(lab, rotation())).toMatchObject({
      reason: expect.stringMatching(/web-2 \(failed\).*'Mark as left'/),
    });
    await outcomeOf(lab, { kind: "force-leave", name: "web-2", prune: false });
    const keys = () => lab.core?.swim.keyring?.keys;
    const oldKeys = structuredClone(keys());

    const doubts = { assumeKeyring: [], assumeGone: ["web-2"] };
    expect(await outcomeOf(lab, rotation())).toEqual({ kind: "result", id: 1, doubts });
    expect(keys()).toEqual(oldKeys);
    expect(await outcomeOf(lab, rotation("web-2"))).toEqual({ kind: "result", id: 1 });
    expect(keys()).not.toEqual(oldKeys);
  });
});
