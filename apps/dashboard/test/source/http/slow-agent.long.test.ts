/** Tests the watchdog for overdue data, whose timer runs in real time. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ClusterModel } from "../../../src/model/cluster-model.ts";
import { HttpSource } from "../../../src/source/http/http-source.ts";
import { crowd, FakeGateway } from "../../support/fake-gateway.ts";
import { fakeSessionStorage } from "../../support/fake-session-storage.ts";

describe("HttpSource", () => {
  it("stays connected to an agent that takes four seconds for every response", async () => {
    const server = await FakeGateway.start(crowd(3));
    onTestFinished(() => server.close());
    const source = new HttpSource(new URL("../", server.url), fakeSessionStorage());
    const model = new ClusterModel();
    const connections = vi.spyOn(model, "connectionChanged");
    let nowMs = 0;
    let onClockRead: (() => void) | undefined;
    source.nowMs = () => {
      onClockRead?.();
      return nowMs;
    };
    const original = fetch;
    let previous = "";
    const slow = vi.spyOn(globalThis, "fetch").mockImplementation(async (url, options) => {
      const { pathname } = url as URL;
      if (pathname === "/v1/coordinates") return original(url, options);
      nowMs += 4_000;
      // Hold the third request of a poll until the watchdog has read the clock.
      if (previous === "/v1/agent" && model.isLoaded) {
        await new Promise<void>((resolve) => (onClockRead = resolve));
        server.fail(server.members.slice(1, 2));
      }
      previous = pathname;
      return original(url, options);
    });
    onTestFinished(() => slow.mockRestore());

    onTestFinished(source.watch(model));
    await expect.poll(() => model.counts.failed).toBe(1);

    expect(connections.mock.calls).toEqual([[{ kind: "live" }]]);
  });
});
