import { expect, it } from "vitest";
import type { CallHost } from "../../../../src/rpc/commands/calls.ts";
import { runCall } from "../../../../src/rpc/server/requests/call-runner.ts";

it("rejects a registration that is not valid JSON with an error code in the body", () => {
  const host = { services: { register: async () => ({}) } } as unknown as CallHost;

  expect(runCall(host, { command: "register", body: { Json: "{" } }, "full")).toEqual({
    Json: "",
    Code: "refused",
    Message: expect.stringContaining("the definitions are not valid JSON"),
  });
});
