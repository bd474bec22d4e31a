/** With large events, a queue reaches its byte limit long before its limit on the event count. */
import { expect, it } from "vitest";
import { HandlerRunner } from "../../src/handler/handler-runner.ts";
import { parseHandlerSpec } from "../../src/handler/handler-spec.ts";
import { EventStream, PublishedEvent } from "../../src/rpc/server/streams/event-stream.ts";
import { PendingQueries } from "../../src/rpc/server/streams/pending-queries.ts";
import { member, userEvent } from "../support/members.ts";

const large = userEvent("n", "x".repeat(65_000));

it("queues at most 8 MiB of events for a slow script", () => {
  const lines: string[] = [];
  const runner = new HandlerRunner([parseHandlerSpec("user=true")].flat(), {
    order: "members",
    self: () => member({ name: "s" }),
    log: (_level, text) => void lines.push(text),
    scriptContext: () => ({ environment: {}, secrets: [] }),
    timeoutMs: 0,
    nowMs: () => 0,
  });

  for (let count = 0; count < 200; count += 1) runner.handle(large);
  runner.close();

  expect(lines).toEqual([
    "Script 'true' is too slow, dropping events for it (128 are waiting)",
    "Script 'true' is still running: the agent is shutting down without it",
    "Script 'true' will miss 128 queued events: the agent is shutting down",
  ]);
});

it("an unread RPC stream buffers 4 MiB, and accepts events again once it is read", () => {
  const pendingQueries = new PendingQueries(1);
  const stream = new EventStream({
    seq: 1n,
    matches: () => true,
    pendingQueries,
    recordLimit: 512,
  });
  const offer = (): string => stream.offer(new PublishedEvent(large, 0));

  const outcomes = Array.from({ length: 100 }, offer);
  stream.takeRecord(0);

  expect(outcomes.indexOf("first-dropped")).toBe(64);
  expect(offer()).toBe("queued");
});
