import { describe, expect, it } from "vitest";
import type { RelayMessage, SerfMessage } from "../../src/wire/message.ts";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import type { Requester } from "../../src/queries/response-sender.ts";
import { SerfParts } from "../support/serf-parts.ts";
import { swimMember } from "../support/scripted-swim.ts";

const RESPONSE: SerfMessage = {
  kind: "query-response",
  lamportTime: 1n,
  id: 7,
  from: "n2",
  flags: 0,
  payload: undefined,
};

function relay(overrides: Partial<RelayMessage> = {}): RelayMessage {
  const { addressBytes, endpoint } = swimMember("bar");
  return {
    kind: "relay",
    address: addressBytes,
    port: endpoint.port,
    zone: "",
    node: "bar",
    inner: encodeSerfMessage(RESPONSE),
    ...overrides,
  };
}

describe("ResponseSender, relaying for other members", () => {
  it("forwards a response unchanged to a known member", () => {
    const parts = new SerfParts().joined("bar").receive(relay());
    expect(parts.takeSent()).toEqual([{ to: "bar", message: RESPONSE }]);
  });

  it("looks up the member by address if an older sender omits the name", () => {
    const parts = new SerfParts().joined("bar").receive(relay({ node: "" }));
    expect(parts.takeSent().map(({ to }) => to)).toEqual(["bar"]);
  });

  it.each([
    ["a non-member address", relay({ address: new Uint8Array([8, 8, 8, 8]) })],
    ["another port of a member", relay({ port: 53 })],
    ["a name that is not known", relay({ node: "stranger" })],
    ["no address", relay({ address: undefined })],
    ["an address of three bytes", relay({ address: new Uint8Array([1, 2, 3]) })],
    [
      "a message that is not a response",
      relay({ inner: encodeSerfMessage({ kind: "join", lamportTime: 1n, node: "x" }) }),
    ],
    ["malformed bytes", relay({ inner: new Uint8Array([5, 0xc1]) })],
  ])("prevents reflection attacks by rejecting %s", (_what, message) => {
    const parts = new SerfParts().joined("bar").receive(message);

    expect(parts.takeSent()).toEqual([]);
    expect(parts.reported("relay-refused")).toHaveLength(1);
  });

  it("relays no more per second than the limit", () => {
    const parts = new SerfParts({ options: { relaysPerSecond: 3 } }).joined("bar");
    const flood = (): number => {
      for (let index = 0; index < 10; index += 1) parts.receive(relay());
      return parts.takeSent().length;
    };

    expect(flood()).toBe(3);
    parts.advance(1_000);

    expect(flood()).toBe(3);
  });
});

describe("ResponseSender, responding", () => {
  const encoded = encodeSerfMessage(RESPONSE);
  const bar = swimMember("bar");
  const member = { name: "bar", address: bar.addressBytes, endpoint: bar.endpoint };
  const forged = { ...member, endpoint: { ...bar.endpoint, port: 53 } };

  function respond(parts: SerfParts, requester: Requester, relayFactor = 0): readonly string[] {
    for (let index = 0; index < 10; index += 1) {
      parts.responseSender.send(requester, encoded, relayFactor, parts.nowMs);
    }
    return parts.takeSent().map(({ message }) => message.kind);
  }

  it("does not rate-limit responses to members", () => {
    const parts = new SerfParts({ options: { relaysPerSecond: 3 } }).joined("bar");

    expect(respond(parts, member)).toHaveLength(10);
  });

  it("rate-limits responses to non-member addresses", () => {
    const parts = new SerfParts({ options: { relaysPerSecond: 3 } }).joined("bar");

    expect(respond(parts, forged)).toHaveLength(3);
    expect(respond(parts, { ...member, name: "stranger" })).toHaveLength(0);
    expect(parts.settle().reported("relay-refused")[0]).toMatchObject({ reason: "rate-limited" });
    expect(respond(parts.advance(1_000), forged)).toHaveLength(3);
  });

  it("applies the relay rate limit to relayed copies of its own responses", () => {
    const parts = new SerfParts({ options: { relaysPerSecond: 5 } }).joined("bar");
    for (const name of ["n1", "n2", "n3"]) parts.joined(name);

    const kinds = respond(parts, member, 2);

    expect(kinds.filter((kind) => kind === "query-response")).toHaveLength(10);
    expect(kinds.filter((kind) => kind === "relay")).toHaveLength(5);
  });
});
