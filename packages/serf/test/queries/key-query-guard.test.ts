import { Keyring } from "@x/swim";
import { describe, expect, it } from "vitest";
import { KeyManager } from "../../src/keys/key-manager.ts";
import type { KeyOutcome } from "../../src/keys/key-tally.ts";
import { KEY_QUERIES } from "../../src/keys/key-responder.ts";
import { DIRECT_FLAGS } from "../../src/queries/direct-query.ts";
import { relayMessage } from "../../src/queries/relays.ts";
import type { QueryMessage } from "../../src/wire/message.ts";
import { decodeMessageOf, encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts } from "../support/serf-parts.ts";

const [KEY, OTHER] = [new Uint8Array(16).fill(1), new Uint8Array(16).fill(2)];
const REJECTION = /while unencrypted messages are accepted/;

function member(verifyIncoming: boolean, verifyOutgoing = true): SerfParts {
  const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };
  const swim = {
    advertiseEndpoint,
    keyring: Keyring.create(),
    verifyIncoming,
    verifyOutgoing,
  };
  const parts = new SerfParts({ options: { swim } }).joined("peer").joined("strict");
  // A member that sends plain text but rejects it can get a key only after its start.
  parts.swim.keyring?.add(KEY);
  parts.context.queues.clear();
  return parts;
}

function keyQuery(name: string): QueryMessage {
  const { addressBytes: address, endpoint } = swimMember("peer");
  return {
    kind: "query",
    lamportTime: 5n,
    id: 7,
    address,
    port: endpoint.port,
    sourceNode: "peer",
    filters: undefined,
    flags: 0,
    relayFactor: 0,
    timeoutNs: 5_000_000_000n,
    name,
    payload: encodeSerfMessage({ kind: "key-request", key: OTHER }),
  };
}

describe.each(Object.values(KEY_QUERIES))("%s", (name) => {
  it("is rejected by a member that accepts unencrypted messages", () => {
    const parts = member(false).receive(keyQuery(name)).advance(100);

    const [{ message } = {}] = parts.takeSent();
    const payload = (message?.kind === "query-response" && message.payload) || new Uint8Array(0);
    const response = decodeMessageOf("key-response", payload);
    expect(response).toMatchObject({ result: false, keys: undefined, primaryKey: "" });
    expect(response.message).toMatch(REJECTION);
    expect(parts.swim.keyring?.keys).toEqual([KEY]);
  });

  it.each([true, false])("is passed on only if verifyIncoming is true: %s", (verifyIncoming) => {
    const { addressBytes: address, endpoint } = swimMember("strict");
    const eventId = { sessionId: 1, number: 1 };
    const direct = encodeSerfMessage({ ...keyQuery(name), flags: DIRECT_FLAGS, eventId });
    const parts = member(verifyIncoming).receive(keyQuery(name));

    parts.dispatcher.handle(relayMessage({ name: "strict", address, endpoint }, direct), 0);

    expect(parts.packet().some(({ kind }) => kind === "query")).toBe(verifyIncoming);
    expect(parts.takeSent().some(({ to }) => to === "strict")).toBe(verifyIncoming);
  });
});

it.each(["accepts", "sends"])("a member that %s unencrypted messages sends no key", (verb) => {
  const parts = member(verb !== "accepts", verb !== "sends");
  const outcomes: KeyOutcome[] = [];

  new KeyManager(parts.context, parts.queries).use("AQEBAQEBAQEBAQEBAQEBAQ==", {}, 0, (outcome) =>
    outcomes.push(outcome),
  );

  expect(outcomes[0]?.error).toMatch(REJECTION);
  expect([parts.packet(), parts.takeSent()]).toEqual([[], []]);
});
