/**
 * Checks that a long-lived member, RPC client or `AbortSignal` does not retain the short-lived
 * objects that have used it.
 */
import { getEventListeners } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { inspect } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startRpcServer } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";
import { followServices } from "@x/agent/services";
import { createTestNetwork } from "@x/serf/testing";
import { freePort, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { ScriptedBackend } from "../../../../packages/agent/test/support/scripted-backend.ts";
import { followShards } from "../../../../packages/shards/src/index.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/**
 * Passes a new callback to `use`, and then waits until that callback has been garbage-collected.
 */
async function expectFreed(use: (callback: () => boolean) => unknown): Promise<void> {
  const reference = new WeakRef(() => true);
  await use(reference.deref() ?? expect.unreachable());
  await until(
    "the callback is freed",
    async () => {
      // A WeakRef keeps its target alive until the end of the turn in which it was last read.
      await nextTurn();
      collectGarbage();
      return reference.deref() === undefined;
    },
    10_000,
  );
}

async function startServer(): Promise<string> {
  const port = await freePort();
  const server = await startRpcServer({ host: "127.0.0.1", port, backend: new ScriptedBackend() });
  onTestFinished(() => server.close());
  return `127.0.0.1:${port}`;
}

describe("a member that is still waiting for its cluster", () => {
  async function startMember() {
    const network = createTestNetwork();
    onTestFinished(() => network.close());
    const serf = await network.start({ name: "web-1", retryJoin: "web-2" });
    expect(serf.isReady).toBe(false);
    return serf;
  }

  it("does not retain a closed followServices", async () => {
    const serf = await startMember();

    await expectFreed(async (onWarning) =>
      (await followServices(serf, { onWarning, waitMs: 0 })).close(),
    );
  });

  it("does not retain a closed followShards", async () => {
    const serf = await startMember();

    await expectFreed((where) => followShards(serf, { where }).close());
  });
});

describe("an RPC client", () => {
  it("does not retain a closed followServices", async () => {
    await using client = await connectRpc({ address: await startServer() });

    await expectFreed(async (onWarning) => (await followServices(client, { onWarning })).close());
  });

  it("leaves no listeners or state on its AbortSignal after it is closed", async () => {
    const address = await startServer();
    const { signal } = new AbortController();
    const stateAfterUse = async (): Promise<string> => {
      await (await connectRpc({ address, signal })).close();
      return inspect(signal, { customInspect: false, showHidden: true });
    };

    expect(await stateAfterUse()).toBe(await stateAfterUse());
    expect(getEventListeners(signal, "abort")).toEqual([]);
  });
});
