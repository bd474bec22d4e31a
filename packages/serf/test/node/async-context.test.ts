import { AsyncLocalStorage, AsyncResource, createHook } from "node:async_hooks";
import { afterEach, expect, it, onTestFinished } from "vitest";
import { startSerf } from "@x/serf/node";
import { until } from "@x/test-support";

const bind = "127.0.0.1:0";
const requests = new AsyncLocalStorage<string>();
afterEach(() => requests.disable());

it("runs the member's timer outside the context of a request that rescheduled it", async () => {
  const contexts: unknown[] = [];
  await using serf = await requests.run("startup", () =>
    startSerf({
      bind,
      userCoalesce: { coalescePeriodMs: 1, quiescentPeriodMs: 1 },
      onEvent: ({ kind }) => kind === "user" && contexts.push(requests.getStore()),
    }),
  );

  // The timer delivers coalesced events.
  for (const count of [1, 2, 3]) {
    requests.run("alice", () => serf.userEvent("invalidate", "key", { coalesce: true }));
    await until(() => contexts.length === count);
  }

  expect(contexts).toEqual(["startup", "startup", "startup"]);
});

it("delivers a caller's own event in the caller's context", async () => {
  const contexts: unknown[] = [];
  await using serf = await requests.run("alice", () =>
    startSerf({
      bind,
      onEvent: ({ kind }) => kind === "user" && contexts.push(requests.getStore()),
    }),
  );

  requests.run("bob", () => serf.userEvent("invalidate", "key"));

  expect(contexts).toEqual(["bob"]);
});

it("leaves no async resource for a test runner to report as a leak", async () => {
  // Holding the resources keeps the garbage collector from destroying them.
  const open = new Map<number, AsyncResource>();
  const hook = createHook({
    init: (id, _type, _trigger, resource) =>
      resource instanceof AsyncResource && requests.getStore() && open.set(id, resource),
    destroy: (id) => open.delete(id),
  }).enable();
  onTestFinished(() => void hook.disable());
  const serf = await requests.run("startup", () => startSerf({ bind }));

  await serf.close();

  await expect.poll(() => open.size).toBe(0);
});
