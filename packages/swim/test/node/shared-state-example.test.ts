import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import { afterEach, expect, it, vi } from "vitest";
import { payloadText } from "../../src/index.ts";

afterEach(() => void vi.restoreAllMocks());

it("leaves a lone member's update to the join, and gossips a later update", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  const enqueue = vi.spyOn(TransmitLimitedQueue.prototype, "enqueue");

  await import(new URL("../../examples/shared-state.ts", import.meta.url).href);

  const queued = enqueue.mock.calls.map(([broadcast]) => payloadText(broadcast));
  expect(queued).not.toContain("mallory");
  expect(queued).toContain("trudy");
  expect(log.mock.calls).toEqual([
    ["ben knows:", ["mallory"]],
    ["ann knows:", ["mallory", "trudy"]],
  ]);
});
