import { expect, it } from "vitest";
import { RpcError } from "../../../src/rpc/client/rpc-error.ts";

// The protocol has no error codes, and running agents of other versions send exactly these words.
it.each([
  ["Unsupported command", "unsupported-command"],
  ["no room for the event: 12 earlier events are still queued", "no-room"],
  ["the tag 'no room for the event' is invalid", undefined],
])("derives the refusal from the agent's error %j", (text, refusal) => {
  expect(new RpcError("remote", text).refusal).toBe(refusal);
});
