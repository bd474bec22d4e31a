/** The test of a worker thread needs a build, because worker threads run the built code. */
import { describe, expect, it } from "vitest";
import { announceService, startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";
import { defineQuery } from "@x/serf/typed";

const work = defineQuery<null, unknown>("work");
const never = (): Promise<never> => new Promise(() => {});

async function startPair(latencyMs = 1) {
  const network = createTestNetwork({ latencyMs });
  const [caller, server] = await network.startCluster(["caller", "server"]);
  await network.advance(5_000);
  const { clock } = network;
  return {
    network,
    caller,
    server,
    sleep: (ms: number) => new Promise<void>((resolve) => clock.startTimer(resolve, ms)),
    handle: (respond: () => unknown) => void work.answer(server, respond, { onProblem() {} }),
    ask: (timeoutMs = 60_000) =>
      work.askMember(caller, "server", null, { timeoutMs }).catch((error) => error.code),
    async timeLeave(): Promise<number> {
      const startMs = clock.nowMs();
      return network.until(server.leave().then(() => clock.nowMs() - startMs));
    },
    [Symbol.asyncDispose]: () => network.close(),
  };
}

describe("a leave", () => {
  it("is announced at once, and completes after the running handler has responded", async () => {
    await using pair = await startPair();
    const { network, caller, server } = pair;
    pair.handle(() => pair.sleep(3_000).then(() => "done"));
    const answer = pair.ask();
    await network.advance(100);

    const closed = server.leave().then(() => server.close());
    await network.advance(100);

    expect([server.state, caller.member("server")?.status]).toEqual(["leaving", "leaving"]);
    expect(await network.until(answer)).toBe("done");
    await network.until(closed);
    expect(caller.member("server")?.status).toBe("left");
  });

  it.each([
    { timeoutMs: 2_000, waitMs: 1_900 },
    { timeoutMs: 60_000, waitMs: 10_000 },
  ])("waits $waitMs ms for a hung request of $timeoutMs ms", async ({ timeoutMs, waitMs }) => {
    await using pair = await startPair();
    pair.handle(never);
    void pair.ask(timeoutMs);
    await pair.network.advance(100);

    const tookMs = await pair.timeLeave();

    expect(tookMs).toBeGreaterThanOrEqual(waitMs);
    expect(tookMs).toBeLessThan(waitMs + 200);
  });

  it("does not wait for a request whose deadline has passed", async () => {
    await using pair = await startPair();
    pair.handle(never);
    await pair.network.until(pair.ask(1_000));
    await pair.network.advance(10);

    expect(await pair.timeLeave()).toBeLessThan(200);
  });

  it("does not wait for requests that arrive after its announcement", async () => {
    await using pair = await startPair(10);
    pair.handle(() => pair.sleep(500).then(() => "x".repeat(5_000)));
    for (let ms = 0; ms < 3_000; ms += 25) pair.network.clock.startTimer(() => void pair.ask(), ms);
    await pair.network.advance(1_000);

    expect(await pair.timeLeave()).toBeLessThan(700);
  });

  it.each(["leave", "stop"])("does not wait for the handlers that await %s", async (call) => {
    await using pair = await startPair();
    const { network, server } = pair;
    const stop = await network.until(
      announceService(server, { name: "web", port: 80, drainMs: 0 }),
    );
    const delaysMs = [10, 300];
    pair.handle(async () => {
      await pair.sleep(delaysMs.shift() ?? 0);
      await (call === "leave" ? server.leave() : stop());
    });

    void Promise.all([pair.ask(), pair.ask()]);
    await network.advance(5_000);

    expect(pair.caller.member("server")?.status).toBe("left");
  });

  it("waits until the member's own request has its response", async () => {
    await using pair = await startPair();
    const { network, server } = pair;
    const result = Promise.withResolvers<string>();
    pair.handle(() => result.promise);
    const answer = work.askMember(server, "server", null).catch((error) => error.code);
    await network.advance(100);
    const left = server.leave();
    await network.advance(10);

    // The handler blocks the event loop until the request's retransmission is overdue.
    network.pause("server");
    await network.advance(200);
    result.resolve("done");
    await network.advance(1);
    network.resume("server");

    await network.until(left);
    expect(await network.until(answer)).toBe("done");
  });

  it("waits until the caller has read a large response", async () => {
    await using pair = await startPair(150);
    const { network, server } = pair;
    const handled = Promise.withResolvers<void>();
    pair.handle(() => (pair.sleep(1).then(handled.resolve), "x".repeat(60_000)));
    const answers = Promise.all(Array.from({ length: 30 }, () => pair.ask()));

    await network.until(handled.promise.then(() => server.leave()).then(() => server.close()));

    expect(new Set(await network.until(answers))).toEqual(new Set(["x".repeat(60_000)]));
  });

  it("keeps waiting while the caller reads a backlog of large responses", async () => {
    await using pair = await startPair(150);
    const { network, server } = pair;
    const handled = Promise.withResolvers<void>();
    const response = "x".repeat(5_000);
    pair.handle(() => (pair.sleep(1).then(handled.resolve), response));
    const answers = Promise.all(Array.from({ length: 60 }, () => pair.ask()));

    await network.until(handled.promise.then(() => server.leave()).then(() => server.close()));

    expect((await network.until(answers)).filter((each) => each !== response)).toEqual([]);
  });

  it("gives up on a large response whose caller cannot be reached", async () => {
    await using pair = await startPair();
    pair.handle(() => (pair.network.partition(["caller"]), "x".repeat(5_000)));
    void pair.ask();
    await pair.network.advance(100);

    expect(await pair.timeLeave()).toBeLessThan(3_000);
  });

  it("still waits for a handler that has made another member leave", async () => {
    await using pair = await startPair();
    const other = await pair.network.start({ name: "other" });
    pair.handle(() =>
      other
        .leave()
        .then(() => pair.sleep(3_000))
        .then(() => "done"),
    );
    const answer = pair.ask();
    await pair.network.advance(1_000);

    await pair.network.until(pair.server.leave().then(() => pair.server.close()));

    expect(await pair.network.until(answer)).toBe("done");
  });

  it("is interrupted by close, whatever handlers are running", async () => {
    await using pair = await startPair();
    pair.handle(never);
    void pair.ask();
    await pair.network.advance(100);
    const left = pair.server.leave().catch((error) => error.code);
    await pair.network.advance(100);

    await pair.server.close();

    expect(await left).toBe("not-alive");
  });

  it.each([true, false])(
    "is announced to a member that joins during the wait (eager gossip: %s)",
    async (eagerGossip) => {
      await using pair = await startPair();
      const { network, server } = pair;
      pair.handle(() => pair.sleep(9_000));
      void pair.ask();
      await network.advance(100);
      const left = server.leave();
      await network.advance(4_000);

      const late = await network.start({ name: "late", join: "caller", swim: { eagerGossip } });
      await network.advance(1_000);

      expect(late.member("server")?.status).toBe("leaving");
      await network.until(left);
      expect(late.member("server")?.status).toBe("left");
    },
  );

  it("repeats its intent after the wait only if a peer uses standard gossip", async () => {
    const intentCounts = [];
    for (const eagerGossip of [true, false]) {
      await using pair = await startPair();
      const { network, server } = pair;
      await network.start({ name: "peer", join: "caller", swim: { eagerGossip } });
      await network.advance(5_000);
      pair.handle(() => pair.sleep(3_000));
      void pair.ask();
      await network.advance(100);
      const timeBefore = Number(server.stats()["member_time"]);
      await pair.timeLeave();
      intentCounts.push(Number(server.stats()["member_time"]) - timeBefore);
    }

    expect(intentCounts).toEqual([1, 2]);
  });

  it("also repeats its intent for such a peer after waiting only for a large response", async () => {
    await using pair = await startPair();
    const { network, server } = pair;
    await network.start({ name: "peer", join: "caller", swim: { eagerGossip: false } });
    await network.advance(5_000);
    pair.handle(() => (network.partition(["caller"]), "x".repeat(5_000)));
    void pair.ask();
    await network.advance(100);
    const timeBefore = Number(server.stats()["member_time"]);

    await pair.timeLeave();

    expect(Number(server.stats()["member_time"]) - timeBefore).toBe(2);
  });

  it("sends no intent for a member that joins after the leave", async () => {
    await using pair = await startPair();
    const { network, server } = pair;
    await pair.timeLeave();
    const timeBefore = Number(server.stats()["member_time"]);

    await network.start({ name: "late", join: "server" });
    await network.advance(1_000);

    expect(server.member("late")?.status).toBe("alive");
    expect(Number(server.stats()["member_time"]) - timeBefore).toBe(0);
  });

  it("waits for the handlers of a member in a worker thread, except the one that leaves", async () => {
    const bind = "127.0.0.1:0";
    await using caller = await startSerf({ name: "caller", bind });
    const join = `127.0.0.1:${caller.localMember.endpoint.port}`;
    await using server = await startSerfThread({ name: "server", bind, join });
    const [started, result] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
    const quit = defineQuery<null, void>("quit");
    const patient = { timeoutMs: 60_000 };
    void work.answer(server, () => (started.resolve(), result.promise));
    void quit.answer(server, () => server.leave(), { onProblem() {} });
    await expect.poll(() => caller.member("server")?.status).toBe("alive");
    const answer = work.askMember(caller, "server", null, patient);
    await started.promise;

    quit.askMember(caller, "server", null, patient).catch(() => undefined);
    await expect.poll(() => caller.member("server")?.status).toBe("leaving");
    // A query runs until its deadline, which lies beyond the end of a leave that does not wait.
    await Array.fromAsync(caller.query("unhandled", "", { timeoutMs: 700 }));

    expect(server.state).toBe("leaving");
    result.resolve("done");
    expect(await answer).toBe("done");
    await expect.poll(() => server.state, { timeout: 8_000 }).toBe("left");
  });
});
