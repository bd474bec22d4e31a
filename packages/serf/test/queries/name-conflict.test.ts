import { describe, expect, it } from "vitest";
import { NameConflicts } from "../../src/queries/name-conflict.ts";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";
import { swimMember } from "../support/scripted-swim.ts";

const OWN = new Uint8Array([10, 0, 0, 1]);
const OWN_MAPPED = new Uint8Array([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 10, 0, 0, 1]);
const HIGHER = new Uint8Array([10, 0, 0, 2]);
const HIGHER_STILL = new Uint8Array([16, 0, 0, 1]);
const LOWER = new Uint8Array([9, 0, 0, 1]);
const NO_ADDRESS = new Uint8Array([1, 2, 3, 4, 5]);

/**
 * One voter's response: the address that it knows for the disputed name, optionally with a port
 * other than the default. `undefined` means that the voter does not know the name.
 */
type Ballot =
  | Uint8Array
  | undefined
  | { readonly address: Uint8Array | undefined; readonly port: number };

class Vote {
  readonly parts: SerfParts;
  lostCount = 0;
  readonly conflicts: NameConflicts;

  constructor(setup: SerfPartsSetup = {}) {
    this.parts = new SerfParts(setup);
    for (const name of ["a", "b", "c", "d", "e"]) this.parts.joined(name);
    const lose = (): void => void (this.lostCount += 1);
    this.conflicts = new NameConflicts(this.parts.context, this.parts.queries, lose);
  }

  notice(name: string = "self"): this {
    this.conflicts.handle(swimMember(name), swimMember(name, { addressBytes: HIGHER }), 0);
    this.parts.settle();
    return this;
  }

  /** Sends the ballots as responses from the members `a`, `b` and so on, in order. */
  cast(...ballots: readonly Ballot[]): this {
    return this.castBy("abcde", ballots);
  }

  /**
   * Sends the ballots as responses from the given voters, in order.
   *
   * @param voters - the voters' single-letter names, concatenated.
   */
  castBy(voters: string, ballots: readonly Ballot[]): this {
    const query = this.parts.packet().find(({ kind }) => kind === "query");
    if (query?.kind !== "query") throw new Error("no vote is under way");
    if (query.name !== "_serf_conflict") throw new Error(`the vote is called ${query.name}`);
    for (const [index, ballot] of ballots.entries()) {
      const isOfPort = ballot !== undefined && "port" in ballot;
      const payload = encodeSerfMessage({
        kind: "conflict-response",
        member:
          ballot === undefined
            ? undefined
            : {
                name: "self",
                address: isOfPort ? ballot.address : ballot,
                port: isOfPort ? ballot.port : 7_946,
                tags: undefined,
                status: 1,
                protocolMin: 1,
                protocolMax: 5,
                protocolCurrent: 2,
                delegateMin: 2,
                delegateMax: 5,
                delegateCurrent: 4,
              },
      });
      const { lamportTime, id } = query;
      const from = voters.charAt(index);
      this.parts.receive({ kind: "query-response", lamportTime, id, from, flags: 0, payload });
    }
    this.parts.advance(3_200);
    return this;
  }
}

describe("NameConflicts (Serf specification §11.1)", () => {
  it("counts only votes of live members", () => {
    const vote = new Vote();
    vote.parts.departed("e");

    vote.notice().castBy("aexyz", [OWN, HIGHER, HIGHER, HIGHER, HIGHER]);

    expect(vote.lostCount).toBe(0);
    expect(vote.parts.reported("name-conflict-voted")).toMatchObject([
      { agreeingCount: 1, voteCount: 1, hasWon: true },
    ]);
  });

  it.each([
    ["a majority for it", [OWN, OWN, HIGHER], 0],
    ["a majority in the other address form", [OWN_MAPPED, OWN_MAPPED, HIGHER], 0],
    ["a minority for it", [OWN, HIGHER, HIGHER], 1],
    ["no vote at all", [], 0],
    ["nobody who knows the name", [undefined, undefined], 0],
    ["one vote for it among newcomers", [OWN, undefined, undefined, undefined], 0],
    ["a draw with a higher address", [OWN, HIGHER], 0],
    ["a draw with a lower address", [OWN, LOWER], 1],
    ["a draw among three", [OWN, OWN, HIGHER, LOWER], 1],
    ["a draw among three of whom it is the lowest", [OWN, OWN, HIGHER, HIGHER_STILL], 1],
    ["a draw with a higher first byte", [OWN, HIGHER_STILL], 0],
    ["a draw with a higher port", [OWN, { address: OWN, port: 17_946 }], 0],
    ["a majority for it that is counted late", [HIGHER, OWN, OWN], 0],
    ["votes for an invalid address", [NO_ADDRESS, NO_ADDRESS, NO_ADDRESS], 0],
    ["votes for no address at all", [{ address: undefined, port: 1 }], 0],
  ] as const)("%s: shut down %s → %d", (_what, votes, lost) => {
    expect(new Vote().notice().cast(...votes).lostCount).toBe(lost);
  });

  it("runs one vote at a time despite repeated conflict notifications", () => {
    const vote = new Vote().notice().notice().notice();
    expect(vote.parts.queries.outstandingCount).toBe(1);

    vote.cast(OWN).notice();

    expect(vote.parts.queries.outstandingCount).toBe(1);
  });

  it("starts no vote after shutdown, and ignores votes that shutdown has ended", () => {
    const late = new Vote();
    late.parts.context.state = "shutdown";
    const ended = new Vote().notice();
    ended.parts.context.state = "shutdown";
    ended.parts.queries.endAll();

    expect(late.notice().parts.queries.outstandingCount).toBe(0);
    expect(ended.parts.settle().reported("name-conflict-voted")).toEqual([]);
  });

  it("tries again later if too many queries are running", () => {
    const vote = new Vote({ options: { outstandingQueryLimit: 1 } });
    const other = vote.parts.queries.send("load", undefined, {}, {}, 0);
    vote.notice();
    other.close();
    vote.parts.context.queues.clear();

    vote.notice().cast(HIGHER, HIGHER);

    expect(vote.lostCount).toBe(1);
  });

  it("starts no vote against an unreachable rival until the conflict has lasted for minutes", () => {
    const vote = new Vote();
    vote.parts.swim.answersPings = false;

    vote.notice().parts.advance(100_000);
    vote.notice();
    expect(vote.parts.queries.outstandingCount).toBe(0);
    expect(vote.parts.reported("name-rival-silent")).toHaveLength(1);
    expect(vote.parts.reported("name-conflict")).toEqual([]);
    vote.parts.advance(60_000);
    vote.notice();

    expect(vote.parts.queries.outstandingCount).toBe(1);
  });

  it("grants a new grace period when a conflict recurs at the same address an hour later", () => {
    const vote = new Vote();
    vote.parts.swim.answersPings = false;

    vote.notice().parts.advance(3_600_000);
    vote.notice();

    expect(vote.parts.queries.outstandingCount).toBe(0);
    expect(vote.parts.reported("name-rival-silent")).toHaveLength(2);
    vote.parts.advance(160_000);
    expect(vote.notice().parts.queries.outstandingCount).toBe(1);
  });

  it.each([
    [150_000, {}],
    [150_000, { probeIntervalMs: 200, probeTimeoutMs: 100 }],
    [150_000, { suspicionMultiplier: 3 }],
    [300_000, { probeIntervalMs: 2_000 }],
    [300_000, { suspicionMultiplier: 8 }],
    [750_000, { profile: "wan", probeIntervalMs: 1_000, probeTimeoutMs: 500 }],
  ] as const)("waits %i ms for an unreachable rival with %j", (waitMs, timing) => {
    const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };
    const vote = new Vote({ options: { swim: { advertiseEndpoint, ...timing } } });
    vote.parts.swim.answersPings = false;
    const countAfter = (ms: number): number =>
      vote.parts.advance(ms) && vote.notice().parts.queries.outstandingCount;

    expect([1_000, waitMs, 1].map(countAfter)).toEqual([0, 0, 1]);
    expect(vote.parts.reported("name-rival-silent")).toHaveLength(1);
  });

  it.each([
    { answers: [false, false, true], isShutDown: false, conflictCount: 1 },
    { answers: [false, false, false], isShutDown: false, conflictCount: 0 },
    { answers: [true], isShutDown: true, conflictCount: 0 },
    { answers: [true], isShutDown: false, conflictCount: 1 },
  ])("pings its rival at most three times despite repeated conflict notifications: %j", (row) => {
    const vote = new Vote();
    const pings: Parameters<typeof vote.parts.swim.ping>[2][] = [];
    vote.parts.swim.ping = (_rival, _nowMs, settled) => void pings.push(settled);

    vote.notice().notice();
    if (row.isShutDown) vote.parts.context.state = "shutdown";
    for (const isAcked of row.answers) pings.shift()?.(isAcked ? { rttMs: 1 } : { timedOut: true });

    expect(pings).toEqual([]);
    expect(vote.parts.settle().reported("name-conflict")).toHaveLength(row.conflictCount);
  });

  it("reports a conflict without pinging if no vote will be held", () => {
    const [other, off, ended] = [
      new Vote(),
      new Vote({ options: { resolveNameConflicts: false } }),
      new Vote(),
    ];
    for (const { parts } of [other, off, ended]) parts.swim.answersPings = false;
    ended.parts.context.state = "shutdown";

    const votes = [other.notice("bar"), off.notice(), ended.notice()];

    expect(votes.map(({ parts }) => parts.reported("name-conflict").length)).toEqual([1, 1, 1]);
  });

  it("counts the vote of a member that is leaving", () => {
    const vote = new Vote();
    vote.parts.leaveIntent("a", 5n);

    expect(vote.notice().cast(HIGHER).lostCount).toBe(1);
  });

  it("propagates unrelated errors", () => {
    const random = (): number => {
      throw new TypeError("no chance");
    };

    expect(() => new Vote({ environment: { random } }).notice()).toThrow("no chance");
  });

  it("reports without voting if the conflict is about another name or resolution is disabled", () => {
    const vote = new Vote().notice("bar");
    const off = new Vote({ options: { resolveNameConflicts: false } }).notice();

    expect(off.parts.queries.outstandingCount).toBe(0);
    expect(off.parts.reported("name-conflict")).toMatchObject([
      { isOwn: true, isPutToVote: false },
    ]);
    expect(vote.parts.queries.outstandingCount).toBe(0);
    expect(vote.parts.reported("name-conflict")).toMatchObject([
      { isOwn: false, isPutToVote: true },
    ]);
  });

  it("ignores responses that are not votes", () => {
    const vote = new Vote().notice();
    const query = vote.parts.packet().find(({ kind }) => kind === "query");
    if (query?.kind !== "query") throw new Error("no vote is under way");
    const { lamportTime, id } = query;
    const payload = new Uint8Array([9]);
    vote.parts.receive({ kind: "query-response", lamportTime, id, from: "a", flags: 0, payload });

    vote.parts.advance(3_200);

    expect(vote.lostCount).toBe(0);
    expect(vote.parts.reported("name-conflict-voted")).toMatchObject([{ voteCount: 0 }]);
  });

  it("responds to conflict queries about other names, but not about its own name", () => {
    const parts = new SerfParts().joined("bar");
    const sendQuery = (id: number, disputed: string): void => {
      parts.receive({
        kind: "query",
        lamportTime: 9n,
        id,
        address: HIGHER,
        port: 1,
        sourceNode: "asker",
        filters: undefined,
        flags: 0,
        relayFactor: 0,
        timeoutNs: 10n ** 9n,
        name: "_serf_conflict",
        payload: new Uint8Array([...disputed].map((letter) => letter.charCodeAt(0))),
      });
    };
    sendQuery(1, "self");
    expect(parts.takeSent()).toEqual([]);
    sendQuery(2, "unknown");
    expect(parts.takeSent()).toMatchObject([{ message: { payload: new Uint8Array([6, 0xc0]) } }]);

    sendQuery(3, "bar");

    const [response] = parts.takeSent();
    expect(response?.message).toMatchObject({ kind: "query-response", from: "self" });
    expect(parts.events.filter(({ kind }) => kind === "query")).toEqual([]);
  });
});
