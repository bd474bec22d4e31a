import type { RpcAnswer, RpcQuery } from "@x/agent/rpc-client";
import { describe, expect, it } from "vitest";
import {
  type ConfirmerGroup,
  awaitConfirmations,
  type Confirmation,
} from "../../src/drain/drain-confirmation.ts";

const APPLIED = { hasList: true, showsDrain: true, emptyServices: [] };

/**
 * A simulated load balancer, which decides how to react to a confirmation query sent at `nowMs`. If
 * it returns an object, it sends an ack and then that object as its response. If it `fails`,
 * the agent ends the query at once.
 */
type Balancer = (nowMs: number) => "silent" | "fails" | "ack" | object;

interface Outcome extends Confirmation {
  readonly tookMs: number;
  readonly queries: readonly RpcQuery[];
}

/** Runs `awaitConfirmations` in virtual time. Unless cancelled, a query takes its full timeout. */
async function confirmDrain(
  balancers: Readonly<Record<string, Balancer>>,
  groups: readonly ConfirmerGroup[] = [{ names: Object.keys(balancers) }],
): Promise<Outcome> {
  let nowMs = 0;
  const queries: RpcQuery[] = [];
  async function* answers(query: RpcQuery, sentMs: number): AsyncGenerator<RpcAnswer> {
    for (const from of query.filterNodes ?? Object.keys(balancers)) {
      const reply = balancers[from]?.(sentMs) ?? "silent";
      if (reply === "fails") return;
      if (reply !== "silent") yield { kind: "ack", from };
      if (typeof reply === "object")
        yield { kind: "response", from, payload: Buffer.from(JSON.stringify(reply)) };
    }
    nowMs = Math.max(nowMs, sentMs + (query.timeoutMs ?? 0));
  }
  const confirmation = await awaitConfirmations({ member: hostName(0), id: "blue" }, groups, {
    sendQuery: (query) => (queries.push(query), answers(query, nowMs)),
    statusOf: (name) => (name === "dead" ? "failed" : "alive"),
    nowMs: () => nowMs,
    pause: async (ms) => void (nowMs += ms),
  });
  return { ...confirmation, tookMs: nowMs, queries };
}

function hostName(number: number): string {
  return `ip-10-0-${number >> 8}-${number & 255}.eu-west-1.compute.internal`;
}

describe("awaitConfirmations", () => {
  it("finishes after one query if every member has applied the drain", async () => {
    const outcome = await confirmDrain({ a: () => APPLIED, b: () => APPLIED });

    expect(outcome).toMatchObject({ confirmed: ["a", "b"], errors: [], tookMs: 0 });
    expect(outcome.queries).toHaveLength(1);
  });

  it("waits for a member that receives the drain only through push/pull", async () => {
    const outcome = await confirmDrain({
      a: (nowMs) => ({ ...APPLIED, showsDrain: nowMs > 31_000 }),
    });

    expect(outcome).toMatchObject({ confirmed: ["a"], errors: [] });
    expect(outcome.queries.length).toBeLessThan(30);
  });

  it.each(["query", "pause"])("does not count a suspension during a %s", async (during) => {
    let nowMs = 0;
    let suspensionMs = 600_000;
    const wait = (what: string, ms: number): void => {
      nowMs += ms + (what === during ? suspensionMs : 0);
      if (what === during) suspensionMs = 0;
    };

    const { acknowledged, errors } = await awaitConfirmations({ member: "a" }, [{ names: ["b"] }], {
      async *sendQuery({ timeoutMs = 0 }) {
        yield { kind: "ack", from: "b" };
        wait("query", timeoutMs);
      },
      statusOf: () => "alive",
      nowMs: () => nowMs,
      pause: async (ms) => wait("pause", ms),
    });

    expect({ acknowledged, errors }).toEqual({ acknowledged: ["b"], errors: [] });
  });

  it("waits for an agent that restarts", async () => {
    const outcome = await confirmDrain({ a: (nowMs) => (nowMs < 6_000 ? "silent" : APPLIED) });

    expect(outcome).toMatchObject({ confirmed: ["a"], errors: [] });
  });

  it.each([
    [{ showsDrain: false }, "the drain is not applied on b."],
    [{ hasList: false }, "files are not updated, because the service list is unknown on b."],
    [{ emptyServices: ["web"] }, "no usable instance of web is left on b."],
  ])("fails for the response %j", async (change, message) => {
    const outcome = await confirmDrain({ a: () => APPLIED, b: () => ({ ...APPLIED, ...change }) });

    expect(outcome).toMatchObject({ confirmed: ["a"], acknowledged: [], errors: [message] });
    expect(outcome.tookMs).toBeLessThan(60_000);
  });

  it("reports a silent member with its status, and queries confirmed members only once", async () => {
    const { errors, tookMs, queries } = await confirmDrain({
      a: () => APPLIED,
      dead: () => "silent",
    });

    expect(errors).toEqual([expect.stringMatching(/^no response from dead \(failed\)\. /)]);
    expect(tookMs).toBeLessThan(20_000);
    expect(queries.filter(({ filterNodes }) => filterNodes?.includes("a"))).toHaveLength(1);
  });

  it("gives up after 15 s even if a member's failure has cut one query short", async () => {
    const { errors, tookMs } = await confirmDrain({
      lb: (nowMs) => (nowMs === 3_000 ? "fails" : "silent"),
    });

    expect(errors).toEqual([expect.stringContaining("no response from lb")]);
    expect(tookMs).toBeLessThanOrEqual(16_000);
  });

  it("gives even the last query a second, however little time remains", async () => {
    // Each bit says whether one query is cut short, which shifts the later queries.
    for (let bits = 0; bits < 256; bits += 1) {
      let round = 0;
      const { queries } = await confirmDrain({
        lb: () => ((bits >> round++) % 2 === 1 ? "fails" : "silent"),
      });

      expect(Math.min(...queries.map(({ timeoutMs = 0 }) => timeoutMs))).toBeGreaterThan(999);
    }
  });

  it("counts a member as acknowledged if it only acks or sends unrelated handler output", async () => {
    const outcome = await confirmDrain({ old: () => "ack", handler: () => ({ load: 3 }) });

    expect(outcome).toMatchObject({ confirmed: [], acknowledged: ["old", "handler"], errors: [] });
    expect(outcome.tookMs).toBeLessThan(5_000);
  });

  it.each([1, 2])("fails for a member that goes silent after %i acks", async (ackCount) => {
    let count = 0;

    expect(
      await confirmDrain({ lb: () => (++count <= ackCount ? "ack" : "silent") }),
    ).toMatchObject({
      acknowledged: [],
      errors: ["no confirmation and fewer than 3 acknowledgements from lb."],
    });
  });

  it("does not mistake lost responses for a lack of confirmation support", async () => {
    let count = 0;
    const lossy: Balancer = () => (++count === 3 ? { ...APPLIED, showsDrain: false } : "ack");

    expect(await confirmDrain({ lossy })).toMatchObject({
      acknowledged: [],
      errors: ["the drain is not applied on lossy."],
    });
  });

  it("queries 1,000 members by tag, and retries the stragglers by name", async () => {
    const names = Array.from({ length: 1_000 }, (_, number) => hostName(number));
    const late: Balancer = (nowMs) => (nowMs === 0 ? "silent" : APPLIED);
    const balancers = names.map((name, number) => [name, number % 50 === 0 ? late : () => APPLIED]);

    const outcome = await confirmDrain(Object.fromEntries(balancers), [
      { names, tag: ["role", "lb"] },
    ]);

    expect([outcome.confirmed.length, outcome.errors]).toEqual([1_000, []]);
    expect(outcome.queries.map((query) => query.filterTags ?? query.filterNodes?.length)).toEqual([
      { role: "^lb$" },
      8,
      8,
      4,
    ]);
  });

  it("splits a query with long names to fit HashiCorp Serf's size limit", async () => {
    const names = Array.from({ length: 8 }, (_, number) => String(number).repeat(128));

    const { queries } = await confirmDrain(
      Object.fromEntries(names.map((name) => [name, () => APPLIED])),
    );

    expect(queries.map(({ filterNodes = [] }) => filterNodes.length)).toEqual([5, 3]);
  });
});
