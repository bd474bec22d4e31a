import { describe, expect, it } from "vitest";
import { followServices } from "@x/serf/services/node";
import { createTestNetwork } from "@x/serf/testing";
import { defineEvent, defineQuery } from "@x/serf/typed";

const deploy = defineEvent<string>("deploy");
const load = defineQuery<null, number>("load");

describe("answer", () => {
  it.each(["before", "after"])("resolves if its signal aborts %s the call", async (when) => {
    await using network = createTestNetwork();
    const [blue, green] = await network.startCluster(["blue", "green"]);
    const stop = new AbortController();

    if (when === "before") stop.abort();
    const answering = load.answer(blue, () => 1, { signal: stop.signal });
    stop.abort();

    await expect(answering).resolves.toBeUndefined();
    expect(await network.until(Array.fromAsync(load.ask(green, null)))).toEqual([]);
  });

  it("rejects with any other error, even after an abort", async () => {
    await using network = createTestNetwork();
    const blue = await network.start({ name: "blue" });
    const stop = new AbortController();
    const onProblem = (): never => {
      stop.abort();
      throw new Error("bug");
    };
    const answering = load.answer(blue, () => 1, { signal: stop.signal, onProblem });

    blue.query("load", Uint8Array.of(0xc1));

    await expect(network.until(answering)).rejects.toThrow("bug");
  });
});

describe.each([
  [
    "using",
    async (stream: Disposable) => {
      using _ = stream;
    },
  ],
  [
    "await using",
    async (stream: Disposable) => {
      await using stack = new AsyncDisposableStack();
      stack.use(stream);
    },
  ],
])("%s", (_name, dispose) => {
  it("releases a subscription that was never read", async () => {
    await using network = createTestNetwork();
    const blue = await network.start({ name: "blue" });
    const streams = [blue.events(), deploy.receive(blue)];

    for (const stream of streams) await dispose(stream);
    deploy.send(blue, "v1");
    await network.advance(1_000);

    for (const stream of streams) expect(await Array.fromAsync<unknown>(stream)).toEqual([]);
  });

  it("ends a read that is waiting, without waiting for a query's deadline", async () => {
    await using network = createTestNetwork();
    const [blue] = await network.startCluster(["blue", "green"]);
    await using services = await followServices(blue);
    const streams = [
      blue.query("uptime"),
      load.ask(blue, null),
      deploy.receive(blue),
      services.changes(),
    ];
    const reads = streams.map((stream) => Array.fromAsync<unknown>(stream));

    for (const stream of streams) await dispose(stream);

    expect(await Promise.all(reads)).toEqual([[], [], [], []]);
  });
});
