import { expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

async function startHandlers(count: number) {
  const network = createTestNetwork({ latencyMs: 1 });
  const [caller, server] = await network.startCluster(["caller", "server"]);
  const ran: number[] = [];
  const handlers = Array.from({ length: count }, (_, version) => {
    const stop = new AbortController();
    const handler = { stop: () => stop.abort(), onCall() {}, hasEnded: false };
    const respond = (): number => (ran.push(version), handler.onCall(), version);
    const answering = defineQuery("version").answer(server, respond, { signal: stop.signal });
    void answering.then(() => (handler.hasEnded = true));
    return handler;
  });
  const ask = () => network.until(defineQuery("version").askMember(caller, "server", null));
  return { server, handlers, ran, ask, [Symbol.asyncDispose]: () => network.close() };
}

it("calls only the newest handler, and keeps the older ones registered", async () => {
  await using cluster = await startHandlers(3);

  expect(await cluster.ask()).toBe(2);

  expect(cluster.ran).toEqual([2]);
  expect(cluster.handlers.map(({ hasEnded }) => hasEnded)).toEqual([false, false, false]);
});

it.each([
  { stopped: [2], answer: 1 },
  { stopped: [1], answer: 2 },
  { stopped: [1, 2], answer: 0 },
  { stopped: [2, 0], answer: 1 },
])("handler $answer answers once $stopped have stopped", async ({ stopped, answer }) => {
  await using cluster = await startHandlers(3);

  for (const version of stopped) cluster.handlers[version]?.stop();

  expect(await cluster.ask()).toBe(answer);
  expect(cluster.ran).toEqual([answer]);
});

it("does not pass a request on to the older handler when the newest stops itself", async () => {
  await using cluster = await startHandlers(2);
  const [, newest] = cluster.handlers;
  if (newest !== undefined) newest.onCall = newest.stop;

  expect([await cluster.ask(), await cluster.ask()]).toEqual([1, 0]);

  expect(cluster.ran).toEqual([1, 0]);
});

it("a handler that is stopped from the start or rejected replaces no other", async () => {
  await using cluster = await startHandlers(1);
  const version = defineQuery("version");

  await version.answer(cluster.server, () => -1, { signal: AbortSignal.abort() });
  await expect(version.answer(cluster.server, () => -1, { bufferLimit: 0 })).rejects.toThrow(
    RangeError,
  );

  expect(await cluster.ask()).toBe(0);
});
