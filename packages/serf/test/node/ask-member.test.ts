import { describe, expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery, type PayloadProblem } from "@x/serf/typed";

const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";
const echo = defineQuery<unknown, unknown>("echo");
const quiet = { onProblem() {} };

async function pair(respond: (question: unknown) => unknown = (question) => question) {
  const network = createTestNetwork({ latencyMs: 1 });
  const [asker, asked] = await network.startCluster(["asker", HOST, "bystander"]);
  void echo.answer(asked, respond, quiet);
  const ask = (question: unknown, options = {}, member = HOST) =>
    network.until(echo.askMember(asker, member, question, options));
  return { network, asker, asked, ask };
}

describe("askMember", () => {
  it("returns the answer after one round trip, and carries 64 KiB each way", async () => {
    const { network, ask } = await pair();
    const startMs = network.clock.nowMs();

    expect(await ask({ key: "user:42" })).toEqual({ key: "user:42" });
    expect(network.clock.nowMs() - startMs).toBe(2);
    expect(await ask("x".repeat(65_536))).toHaveLength(65_536);
  });

  it("throws the handler's error at once", async () => {
    const full = Object.assign(new RangeError("disk full"), { code: "ENOSPC" });
    const { ask } = await pair(() => Promise.reject(full));

    await expect(ask(null, { timeoutMs: 10 })).rejects.toMatchObject({
      code: "answer-failed",
      message: `"${HOST}" could not answer "echo": disk full`,
      cause: { name: "RangeError", message: "disk full", code: "ENOSPC" },
    });
  });

  it("says which of question and answer is too large", async () => {
    const { ask } = await pair(() => "x".repeat(200_000));

    await expect(ask(null)).rejects.toMatchObject({ code: "response-too-large" });
    await expect(ask("x".repeat(200_000))).rejects.toMatchObject({ code: "query-too-large" });
  });

  it("says that either side has refused a value", async () => {
    const { network, asker, asked } = await pair();
    const refuse = (): never => {
      throw new TypeError("no number");
    };
    void defineQuery("strict", { parseQuestion: refuse }).answer(asked, () => 1, quiet);

    await expect(
      network.until(defineQuery("strict").askMember(asker, HOST, "")),
    ).rejects.toMatchObject({
      code: "answer-failed",
      cause: { message: "no number" },
    });
    await expect(
      network.until(defineQuery("echo", { parseAnswer: refuse }).askMember(asker, HOST, "")),
    ).rejects.toMatchObject({ code: "answer-undecodable" });
  });

  it("tells an unknown member, a silent one and one that fails apart", async () => {
    const { network, ask } = await pair();

    await expect(ask(null, {}, "web-9")).rejects.toMatchObject({ code: "no-such-member" });
    await expect(ask(null, {}, "bystander")).rejects.toMatchObject({ code: "query-timeout" });
    network.crash(HOST);
    const crashedMs = network.clock.nowMs();
    await expect(ask(null, { timeoutMs: 60_000 })).rejects.toMatchObject({ code: "member-failed" });
    expect(network.clock.nowMs() - crashedMs).toBeLessThan(10_000);
  });

  it("waits for the first join", async () => {
    const { network } = await pair();
    const late = await network.start({ name: "late", retryJoin: "asker" });

    expect(late.isReady).toBe(false);
    expect(await network.until(echo.askMember(late, HOST, "x".repeat(5_000)))).toHaveLength(5_000);
  });

  it("rejects with the reason of its signal", async () => {
    const { asker } = await pair();
    const stop = new AbortController();

    const asked = echo.askMember(asker, HOST, null, { signal: stop.signal });
    stop.abort(new Error("enough"));

    await expect(asked).rejects.toThrow("enough");
  });
});

it("reports to `ask` that a member which it has named could not answer", async () => {
  const { network, asker } = await pair(() => Promise.reject(new Error("disk full")));
  const problems: PayloadProblem[] = [];
  const answers = echo.ask(asker, null, {
    filterNodes: [HOST],
    onProblem: (each) => problems.push(each),
  });

  expect((await network.until(answers[Symbol.asyncIterator]().next())).done).toBe(true);
  expect(problems).toMatchObject([{ kind: "unanswered", from: HOST, message: "disk full" }]);
  expect(answers.missing()).toEqual([HOST]);
});
