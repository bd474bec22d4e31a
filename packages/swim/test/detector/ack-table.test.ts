import { describe, expect, it } from "vitest";
import { resolveSwimOptions, type SwimOptionsInput } from "@x/swim";
import { AckTable, type AckWaiter } from "../../src/detector/ack-table.ts";
import { createContext, type CoreContext } from "../../src/core-context.ts";
import { EAGER_BIT } from "../../src/gossip/eager-peers.ts";
import { endpoint } from "../harness/core-harness.ts";

function table(settings: Partial<SwimOptionsInput> = {}, random = 0.5, pingMark = 0) {
  const options = resolveSwimOptions({
    name: "self",
    advertiseEndpoint: { address: "10.0.0.1", port: 7_946 },
    ...settings,
  });
  const environment = { random: () => random, fillRandom: () => undefined };
  const context: CoreContext = createContext(options, environment, {});
  const reasons = (): readonly string[] =>
    context.outbox
      .take()
      .flatMap((directive) =>
        directive.kind === "report" && directive.report.kind === "answer-unexpected"
          ? [directive.report.reason]
          : [],
      );
  return { acks: new AckTable(context, pingMark), context, reasons };
}

/** An `AckWaiter` that records every callback and expects responses from `10.0.0.2` only. */
class Listener implements AckWaiter {
  readonly calls: string[] = [];

  expectsFrom(address: string): boolean {
    return address === "10.0.0.2";
  }
  handleAck(): void {
    this.calls.push("ack");
  }
  handleNack(): void {
    this.calls.push("nack");
  }
  handleExpired(): void {
    this.calls.push("expired");
  }
  handleAbandoned(): void {
    this.calls.push("abandoned");
  }
}

/** An `AckWaiter` without the optional `handleNack` and `handleAbandoned` callbacks. */
const minimalWaiter: AckWaiter = {
  expectsFrom: () => true,
  handleAck: () => undefined,
  handleExpired: () => undefined,
};

const ack = (sequenceNumber: number) =>
  ({ kind: "ack", sequenceNumber, payload: new Uint8Array(0) }) as const;

describe("AckTable (behaviour specification §5.4)", () => {
  it("accepts a response once, from an expected address, without a report", () => {
    const { acks, reasons } = table();
    const listener = new Listener();
    const number = acks.expect(listener, 100);

    acks.handleNack(number, endpoint(2), 1);
    acks.handleAck(ack(number), endpoint(2), 2);
    expect(reasons()).toEqual([]);
    acks.handleAck(ack(number), endpoint(2), 3);

    expect(listener.calls).toEqual(["nack", "ack"]);
    expect(reasons()).toEqual(["unknown"]);
  });

  it.each([
    [false, ["ack"]],
    [true, []],
  ] as const)(
    "accepts an ack from an unexpected address unless strictAnswerSource is set (%s)",
    (isStrict, calls) => {
      const { acks, reasons } = table({ strictAnswerSource: isStrict });
      const listener = new Listener();

      acks.handleAck(ack(acks.expect(listener, 100)), endpoint(3), 1);

      expect(listener.calls).toEqual(calls);
      expect(reasons()).toEqual(["wrong-source"]);
    },
  );

  it("removes a waiter on timeout, forget() or clear()", () => {
    const { acks, context } = table();
    const listeners = [new Listener(), new Listener(), new Listener()];
    const numbers = listeners.map((listener, index) =>
      acks.expect(listener, index === 0 ? 50 : 100),
    );
    context.timers.runDue(50);
    acks.forget(numbers[1] ?? 0);
    acks.forget(numbers[1] ?? 0);
    acks.clear();
    context.timers.runDue(1_000);

    expect(listeners.map(({ calls }) => calls)).toEqual([["expired"], [], ["abandoned"]]);
    expect(context.timers.size).toBe(0);
  });

  it("tolerates a waiter without the optional callbacks", () => {
    const { acks } = table();
    const number = acks.expect(minimalWaiter, 100);

    expect(() => acks.handleNack(number, endpoint(2), 1)).not.toThrow();
    expect(() => acks.clear()).not.toThrow();
  });

  it("assigns sequence numbers from a random start and wraps at 31 bits", () => {
    const { acks } = table({}, 1 - 2 ** -31);
    const { acks: marked } = table({}, 1 - 2 ** -31, EAGER_BIT);

    expect([acks.expect(minimalWaiter, 1), acks.expect(minimalWaiter, 1)]).toEqual([0, 1]);
    expect([marked.expect(minimalWaiter, 1), marked.expect(minimalWaiter, 1)]).toEqual([
      2 ** 31,
      2 ** 31 + 1,
    ]);
  });
});
