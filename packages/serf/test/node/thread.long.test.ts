import { afterEach, expect, it, vi } from "vitest";
import type { SerfEvent } from "@x/serf";
import { startSerf } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";

const bind = "127.0.0.1:0";

afterEach(() => void vi.restoreAllMocks());

it("stays alive while the parent thread is blocked for 30 s, unless blockedLimitMs is set", async () => {
  const seen: SerfEvent[] = [];
  const namesAt = (kind: string): string[] =>
    seen.flatMap((event) =>
      event.kind === kind && "members" in event ? event.members.map(({ name }) => name) : [],
    );
  await using watcher = await startSerfThread({
    name: "watcher",
    bind,
    onEvent: (event) => seen.push(event),
  });
  const join = `127.0.0.1:${watcher.localMember.endpoint.port}`;
  await using _busy = await startSerfThread({ name: "busy", bind, join });
  await using _limited = await startSerfThread({
    name: "limited",
    bind,
    join,
    blockedLimitMs: 2_000,
  });

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30_000);

  await expect.poll(() => namesAt("member-join").length, { timeout: 60_000 }).toBe(4);
  expect(namesAt("member-failed")).toEqual(["limited"]);
  expect(watcher.members.map(({ status }) => status)).toEqual(["alive", "alive", "alive"]);
});

it("notifies the parent thread of a lost name conflict", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  await using first = await startSerf({ name: "web", bind, onReport: () => undefined });
  const join = `127.0.0.1:${first.localMember.endpoint.port}`;
  await using _second = await startSerf({ name: "b", bind, join });
  await using _third = await startSerf({ name: "c", bind, join });

  await using twin = await startSerfThread({ name: "web", bind, join, profile: "local" });
  await twin.closed;

  expect(twin.closeReason).toBe("name-conflict");
  expect(warned.mock.calls).toMatchObject([[expect.any(String), { code: "NAME_CONFLICT" }]]);
});

it("buffers 32 MiB of events for a blocked parent thread, and reports how many it dropped", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  await using serf = await startSerfThread({ bind, userEventSizeLimit: 9_216 });
  const payload = new Uint8Array(9_000);
  let keptCount = 0;
  let droppedCount = 0;
  const events = serf.events();

  for (let number = 0; number < 4_000; number += 1) serf.userEvent(`${number}`, payload);
  for await (const event of events) {
    if (event.kind === "user") keptCount += 1;
    if (event.kind === "overflow") droppedCount += event.droppedCount;
    if (keptCount + droppedCount === 4_000) break;
  }

  expect(keptCount * payload.length).toBeGreaterThan(30_000_000);
  expect(warned.mock.calls[0]?.[0]).toContain(`${droppedCount} calls of onEvent were dropped`);
});
