import { describe, expect, it } from "vitest";
import { ConnectionHarness } from "../../../support/connection-harness.ts";

const BODIES: Readonly<Record<string, object>> = {
  join: { Existing: ["10.0.0.2"] },
  tags: { Tags: { role: "web" } },
  event: { Name: "deploy" },
  "members-filtered": { Name: "web" },
};

/** Pipelines commands, numbered from 1, and reports which of them the driver has been given. */
class Pipeline extends ConnectionHarness {
  #lastSeq = 0;

  request(...commands: readonly string[]): number[] {
    for (const Command of commands) {
      this.#lastSeq += 1;
      const body = BODIES[Command];
      this.send({ Command, Seq: this.#lastSeq }, ...(body ? [body] : []));
    }
    return this.started();
  }

  reply(seq: number): number[] {
    this.connection.reply(BigInt(seq), "");
    return this.started();
  }

  wait(durationMs: number): number[] {
    this.passMs(durationMs);
    return this.started();
  }

  started(): number[] {
    const seqs: number[] = [];
    while (this.connection.hasDirectives) {
      for (const each of this.takeDirectives())
        if (each.kind === "run") seqs.push(Number(each.seq));
      this.connection.advance(this.nowMs);
    }
    return seqs;
  }
}

describe("a pipelined member list", () => {
  it.each(["members", "members-filtered"])(
    "(%s) waits for every earlier join and tag update",
    (list) => {
      const client = new Pipeline().shake();

      expect(client.request("join", "tags", list)).toEqual([1, 2]);
      expect(client.reply(2)).toEqual([]);
      expect(client.reply(1)).toEqual([3]);
      expect(client.request(list)).toEqual([4]);
      expect(client.connection.nextDeadlineMs()).toBe(Infinity);
    },
  );

  it("waits for no other command", () => {
    expect(new Pipeline().shake().request("event", "members")).toEqual([1, 2]);
  });

  it("delays no later command, and is not delayed by one", () => {
    const client = new Pipeline().shake();

    expect(client.request("join", "members", "event", "join", "members")).toEqual([1, 3, 4]);
    expect(client.reply(1)).toEqual([2]);
    expect(client.reply(4)).toEqual([5]);
  });

  it("waits until at most 1.5 s after the latest earlier change began", () => {
    const client = new Pipeline().shake();
    client.request("join");
    client.wait(1_000);
    client.request("join");
    client.wait(200);
    client.request("members", "members");

    expect(client.wait(1_299)).toEqual([]);
    expect(client.connection.nextDeadlineMs()).toBe(2_500);
    expect(client.wait(1)).toEqual([3, 4]);
    expect(client.request("members")).toEqual([5]);
    expect(client.reply(1)).toEqual([]);
  });

  it("counts towards the limit on unanswered commands", () => {
    const client = new Pipeline({ limits: { inFlightLimit: 3 } }).shake();

    expect(client.request("join", "members", "members", "event")).toEqual([1]);
    expect(client.connection.wantsInput).toBe(false);
  });

  it("is answered after the client has closed its side", () => {
    const client = new Pipeline().shake();
    client.request("join", "members");
    client.connection.handleEnd();

    client.connection.reply(1n, "");
    expect(client.takeActions()).toMatchObject([{ kind: "run", seq: 2n }]);
    client.connection.reply(2n, "");
    expect(client.takeActions()).toEqual([{ kind: "close", when: "flushed" }]);
  });
});
