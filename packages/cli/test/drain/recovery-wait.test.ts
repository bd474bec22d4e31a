import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import { DOCUMENT_TAG } from "@x/services/internal";
import { describe, expect, it, vi } from "vitest";
import { RecoveryWait } from "../../src/drain/recovery-wait.ts";

const WEB = { id: "web", service: "web", checks: [] };

/** A drained member with these tags. Each call of `services.list` returns the next list. */
function clientWith(tags: object, ...lists: object[][]): RpcClient {
  const drains = [{ reason: "upgrade" }];
  return {
    stats: () => Promise.resolve({ tags }),
    services: { list: () => Promise.resolve({ instances: lists.shift(), drains }) },
  } as unknown as RpcClient;
}

/** Uses a fixed list, because a real agent ends the held and pending states on its own clock. */
async function problemsOf(health: object): Promise<readonly string[]> {
  const client = clientWith({}, [{ ...WEB, ...health }]);
  return (await new RecoveryWait(client, {}).run(0, () => {})).problems;
}

describe("RecoveryWait", () => {
  it.each(["passing", "warning", "standby"])("accepts the state %s", async (state) => {
    expect(await problemsOf({ state })).toEqual([]);
  });

  it.each([
    [{ state: "critical" }, /^web is critical and drained$/],
    [{ state: "standby", isPending: true }, /^web is pending and drained$/],
    [{ state: "held", heldUntilMs: 2 ** 42 }, /^web is held.*holds it for another \d+s$/],
  ])("does not accept %j", async (health, problem) => {
    expect(await problemsOf(health)).toEqual([expect.stringMatching(problem)]);
  });

  it("stops at once if the restarted agent rejects the token", async () => {
    const rejection = new RpcError("remote", "Invalid authentication token");
    const connectAgain = vi.fn<() => Promise<never>>().mockRejectedValue(rejection);
    const client = {
      close: () => Promise.resolve(),
      connectAgain,
      services: { list: () => Promise.reject(new RpcError("dial-failed", "connection closed")) },
    } as unknown as RpcClient;

    await expect(new RecoveryWait(client, {}).run(30_000, () => {})).rejects.toBe(rejection);
    expect(connectAgain).toHaveBeenCalledOnce();
  });

  it("refuses to wait for instances that only the document of `serf check` lists", async () => {
    const client = clientWith({ [DOCUMENT_TAG]: "hash" }, [], []);

    await expect(new RecoveryWait(client, {}).run(0, () => {})).rejects.toThrow(
      `the tag ${DOCUMENT_TAG} is set by 'serf check'`,
    );
  });

  it("does not mistake an instance that has just registered for one of `serf check`", async () => {
    const client = clientWith({ "service.web": "80:passing" }, [], [{ ...WEB, state: "passing" }]);

    expect((await new RecoveryWait(client, {}).run(0, () => {})).isFinal).toBe(false);
  });
});
