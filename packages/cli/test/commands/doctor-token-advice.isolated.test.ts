import { RpcClient } from "@x/agent/rpc-client";
import { expect, it, onTestFinished, vi } from "vitest";
import { FakeAgent } from "../support/fake-agent.ts";

it.each([
  [false, "df -h /var/lib/serf    # here: free up space on that disk"],
  [false, "chown 999 /var/lib/serf && chmod u+w /var/lib/serf    # here"],
  [false, "install -d -o serf /var/lib/serf    # here"],
  [false, "serf agent -label=LABEL ...    # on b"],
  [true, "serf reload    # here"],
  [true, "rm /var/lib/serf/tags && serf reload    # here"],
  [true, "top    # here; then run 'serf members'"],
])("serf doctor mentions the token (%s) for the fix %j", async (isMentioned, fix) => {
  const agent = await FakeAgent.start("secret");
  onTestFinished(() => agent.close());
  const quoted = { problem: "serf members is drained.", evidence: "Its reason is serf leave." };
  const findings = [{ kind: "slow", member: "a", ...quoted, fix }] as const;
  vi.spyOn(RpcClient.prototype, "selfDiagnosis").mockResolvedValue({ memberCount: 1, findings });

  const { stdout } = await agent.serf(["doctor", "-rpc-auth=secret"]);

  expect(stdout).toContain(fix);
  expect(stdout.includes("need the RPC token")).toBe(isMentioned);
});
