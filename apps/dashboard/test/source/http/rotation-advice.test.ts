/** Tests the Keys panel's advice against the real route. */
import { describe, expect, it } from "vitest";
import { serve } from "../../../../../packages/gateway/test/support/http-harness.ts";
import { member } from "../../../../../packages/gateway/test/support/members.ts";
import { HttpSource } from "../../../src/source/http/http-source.ts";
import { fakeSessionStorage } from "../../support/fake-session-storage.ts";

describe("a key rotation that a failed member stops", () => {
  it("names a way out that the dashboard has", async () => {
    const { agent, server } = await serve({ token: "full" });
    agent.list = [member("own"), member("db", {}, { status: "failed" })];
    const source = new HttpSource(new URL(server.url), fakeSessionStorage());
    source.unlock("full");

    await expect(source.rotateKey({ assumeKeyring: [], assumeGone: [] })).rejects.toThrow(
      /db \(failed\)\. Bring each back, or force-leave it \('Mark as left' in the dashboard/,
    );
  });
});
