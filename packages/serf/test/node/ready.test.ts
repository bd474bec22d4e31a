import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loopback } from "@x/test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { SerfEvent } from "@x/serf";
import { startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";

function onEvent(event: SerfEvent): void {
  if (event.kind === "query") event.respond("0.5");
}

async function responders(responses: AsyncIterable<{ from: string }>): Promise<string[]> {
  const names: string[] = [];
  for await (const { from } of responses) names.push(from);
  return names.sort();
}

describe("a member's readiness", () => {
  it.each([{}, { retryJoin: [] }])("is immediate without seeds: %o", async (options) => {
    const serf = await createTestNetwork().start({ name: "web-1", ...options });

    expect(serf.isReady).toBe(true);
    await serf.ready;
  });

  it("is reached when `retryJoin` succeeds", async () => {
    await using network = createTestNetwork({ latencyMs: 20 });
    await network.startCluster(["web-1", "web-2"]);
    const serf = await network.start({ name: "web-3", retryJoin: "web-1" });
    expect([serf.isReady, serf.member("web-2")]).toEqual([false, undefined]);

    await network.until(serf.ready, { withinMs: 1_000 });

    expect([serf.isReady, serf.member("web-2")?.status]).toEqual([true, "alive"]);
  });

  it("is reached on rejoining a member from the snapshot", async () => {
    const directory = mkdtempSync(join(tmpdir(), "serf-ready-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const options = { name: "web-2", snapshotPath: join(directory, "snapshot") };
    await using network = createTestNetwork({ latencyMs: 20 });
    await network.start({ name: "web-1" });
    await (await network.start({ ...options, join: "web-1" })).close();

    const again = await network.start(options);

    expect(again.isReady).toBe(false);
    await network.until(again.ready, { withinMs: 5_000 });
  });

  it("is reached after `readyTimeoutMs` if no peer is found", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({
      name: "web-1",
      retryJoin: ["web-1", "web-2"],
      readyTimeoutMs: 9_000,
    });
    const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => warn.mockRestore());

    await network.until(serf.ready);

    expect(network.clock.nowMs()).toBe(9_000);
    expect(warn.mock.calls).toEqual([
      [
        expect.stringContaining("not found another member (web-2: unresolved). It waits for 9s"),
        { code: "NOT_READY" },
      ],
    ]);
  });

  it.each([
    ["127.0.0.1", "localhost"],
    [loopback.host, loopback.host],
  ])("is immediate if the member is its own only seed, at %s", async (address, host) => {
    const encryptKey = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
    let resolve = (_seeds: string[]): void => undefined;
    const own = new Promise<string[]>((given) => (resolve = given));
    await using serf = await startSerf({
      bind: `${address}:0`,
      encryptKey,
      retryJoin: () => own,
      readyTimeoutMs: Infinity,
    });

    resolve([`${host}:${serf.localMember.endpoint.port}`]);

    await serf.ready;
    expect(serf.members).toHaveLength(1);
  });

  it("waits for peers from the snapshot even if the member is its own only seed", async () => {
    const directory = mkdtempSync(join(tmpdir(), "serf-ready-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const options = { name: "web-2", snapshotPath: join(directory, "snapshot") };
    await using network = createTestNetwork();
    await network.start({ name: "web-1" });
    await (await network.start({ ...options, join: "web-1" })).close();
    network.crash("web-1");

    const again = await network.start({ ...options, retryJoin: "web-2" });
    await network.advance(2_000);

    expect(again.isReady).toBe(false);
  });

  it.each([0, 12_000, 30_000])(
    "resets the join backoff on timeout, and finds a seed that is listed %i ms later",
    async (delayMs) => {
      await using network = createTestNetwork();
      await network.start({ name: "web-1" });
      const retryJoin = (): string[] =>
        network.clock.nowMs() > 200_000 + delayMs ? ["web-1"] : [];
      const options = { retryJoin, readyTimeoutMs: 200_000, onRetryJoin: () => undefined };
      const serf = await network.start({ name: "web-2", ...options });

      await network.advance(200_000 + delayMs + 5_100);

      expect(serf.member("web-1")?.status).toBe("alive");
    },
  );

  it.each([
    ["in a pod", "10.96.0.1", true],
    ["nowhere else", undefined, false],
  ])(
    "suggests publishNotReadyAddresses for an unresolved seed %s",
    async (_, host, isSuggested) => {
      vi.stubEnv("KUBERNETES_SERVICE_HOST", host);
      const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
      onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
      await using network = createTestNetwork();
      await network.start({ name: "web-1", retryJoin: "web-gossip" });

      await network.advance(5_000);

      const texts = warn.mock.calls.map(([text]) => String(text));
      expect(texts.map((text) => text.includes("publishNotReadyAddresses"))).toEqual([isSuggested]);
    },
  );

  it("is rejected if the member is closed first", async () => {
    const serf = await createTestNetwork().start({ name: "web-1", retryJoin: "web-2" });

    await serf.close();

    await expect(serf.ready).rejects.toMatchObject({ code: "not-alive" });
  });
});

describe("a query before the first join", () => {
  it("reaches a cluster whose clock is far ahead", async () => {
    await using network = createTestNetwork({ latencyMs: 20 });
    const [first] = await network.startCluster(["web-1", "web-2"], { onEvent });
    for (let count = 0; count < 600; count += 1) first.query("load").close();
    await network.advance(5_000);
    const serf = await network.start({ name: "web-3", retryJoin: "web-1", onEvent });

    const query = serf.query("load");

    expect(await network.until(responders(query))).toEqual(["web-1", "web-2", "web-3"]);
    expect([query.expected.length, query.missing()]).toEqual([3, []]);
  });

  it("gets the local member's response before the timeout if no peer is found", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: "web-1", retryJoin: "web-2", onEvent });

    const names = network.until(responders(serf.query("load", "", { timeoutMs: 1_000 })), {
      withinMs: 1_000,
    });

    expect(await names).toEqual(["web-1"]);
  });
});
