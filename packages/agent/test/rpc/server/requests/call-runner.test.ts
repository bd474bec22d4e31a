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

it("rejects a registration with an oversized list", () => {
  const host = { services: { register: async () => ({}) } } as never;
  const Json = JSON.stringify({ name: "web", tags: Array.from({ length: 16_385 }, String) });

  expect(runCall(host, { command: "register", body: { Json } }, "full")).toMatchObject({
    Code: "refused",
    Message: expect.stringContaining("more than 16384 entries"),
  });
});
