import { afterEach, describe, expect, it, vi } from "vitest";
import { startSwim, type RunningSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "web-3"] as const;
const namesOf = (swim: RunningSwim): string[] => swim.members.map(({ name }) => name).sort();

afterEach(() => void vi.useRealTimers());

describe("a test network", () => {
  it("lets members join by name and ping without advancing the clock", async () => {
    await using network = createTestNetwork();
    const first = await network.start({ name: NAMES[0] });
    const second = await startSwim({ name: "web-2", transport: network.transport("web-2") });

    await second.join(NAMES[0]);
    await first.ping("web-2");

    expect(namesOf(first)).toEqual([NAMES[0], "web-2"]);
    expect(network.clock.nowMs()).toBe(0);
  });

  it.each(["real", "fake"])(
    "detects a crash only as virtual time advances, with %s timers",
    async (kind) => {
      if (kind === "fake") vi.useFakeTimers();
      await using network = createTestNetwork();
      const [first] = await network.startCluster(NAMES);

      network.crash("web-3");
      await network.advance(0);
      const before = first.member("web-3")?.state;
      await network.advance(20_000);

      expect([before, first.member("web-3")?.state]).toEqual(["alive", "dead"]);
    },
  );

  it("stops the timers of a crashed member that was started with startSwim", async () => {
    const network = createTestNetwork();
    const swim = await startSwim({ name: "web-1", transport: network.transport("web-1") });
    const fired: string[] = [];
    swim.clock.startTimer(() => fired.push("before"), 100);
    swim.clock.startTimer(() => fired.push("after"), 300);

    await network.advance(200);
    network.crash("web-1");
    await network.advance(200);

    expect(fired).toEqual(["before"]);
  });

  it("gives a restarted member its address again", async () => {
    await using network = createTestNetwork();
    const [first, second] = await network.startCluster(NAMES);
    network.crash("web-2");
    await network.until(() => first.members.length === 2);

    const restarted = await network.start({ name: "web-2" });
    await restarted.join("web-3");
    await network.until(() => first.members.length === 3, { withinMs: 5_000 });

    expect(restarted.localEndpoint).toEqual(second.localEndpoint);
  });

  it("partitions and heals", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [first, , third] = await network.startCluster(NAMES);

    network.partition(["web-3"]);
    await network.until(() => first.members.length === 2 && third.members.length === 1);
    const joinAcrossPartition = network.until(third.join("web-2"));
    await expect(joinAcrossPartition).rejects.toThrow("no seed responded");
    network.heal();
    await network.until(third.join("web-2"));
    await network.until(() => first.members.length === 3);

    expect(namesOf(third)).toEqual(NAMES);
  });

  it("delays packets", async () => {
    await using network = createTestNetwork({ latencyMs: 20 });
    const [first] = await network.startCluster(NAMES);

    expect(await network.until(first.ping("web-2"))).toBe(40);
  });

  it("loses the same datagrams again with the same seed", async () => {
    const received = async (seed: number): Promise<number[]> => {
      const network = createTestNetwork({ seed });
      const [first, second] = await network.startCluster(NAMES);
      const events = second.events();
      network.lossRatio = 0.5;
      for (let number = 0; number < 200; number += 1) first.send("web-2", Uint8Array.of(number));
      await network.advance(1);
      await network.close();
      const numbers: number[] = [];
      for await (const event of events) if ("payload" in event) numbers.push(...event.payload);
      return numbers;
    };

    const numbers = await received(7);

    expect(numbers.length).toBeGreaterThan(70);
    expect(numbers.length).toBeLessThan(130);
    expect(await received(7)).toEqual(numbers);
    expect(await received(8)).not.toEqual(numbers);
  });

  it("throws descriptive errors", async () => {
    await using network = createTestNetwork();
    const [first] = await network.startCluster(["web-1"]);

    await expect(network.until(() => first.isClosed, { withinMs: 50 })).rejects.toThrow(
      "first.isClosed is false after 50 ms",
    );
    await expect(first.join("example.com")).rejects.toThrow('has no host "example.com"');
    await expect(network.start({ name: "web-1" })).rejects.toThrow('"web-1" is running');
    await expect(network.advance(-1)).rejects.toThrow(
      "durationMs must be a number of milliseconds >= 0, got -1",
    );
    expect(() => network.crash("web-9")).toThrow('is named "web-9"');
    expect(() => createTestNetwork({ lossRatio: 5 })).toThrow(
      "lossRatio must be between 0 and 1, got 5",
    );
  });
});

it("sendReliable copies its payload", async () => {
  await using network = createTestNetwork({ latencyMs: 1 });
  const [sender, receiver] = await network.startCluster(["sender", "receiver"]);
  const received = receiver.events()[Symbol.asyncIterator]().next();
  const payload = Uint8Array.of(1, 2);

  void sender.sendReliable("receiver", payload);
  payload.fill(0);

  expect([...(await network.until(received)).value.payload]).toEqual([1, 2]);
});
