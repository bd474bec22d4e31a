/** Replaces the lookup of the default token, whose files belong to the system. */
import { expect, it, onTestFinished, vi } from "vitest";
import { FakeAgent } from "../support/fake-agent.ts";

vi.mock("../../src/connection/default-token.ts", () => ({ defaultToken: async () => "secret" }));

it("never sends the default token to another RPC address", async () => {
  const agent = await FakeAgent.start("secret");
  onTestFinished(() => agent.close());

  const { stdout } = await agent.serf(["members"]);

  expect(stdout).toContain("Authentication required");
});
