import { RpcError } from "@x/agent/rpc-client";
import { expect, it } from "vitest";
import { StaleIfErrorCache } from "../../src/agent/stale-if-error-cache.ts";

const away = (): Promise<string> => Promise.reject(new RpcError("dial-failed", "gone"));
const refused = (): Promise<string> => Promise.reject(new RpcError("remote", "no"));

it("serves the last response while the agent is unreachable", async () => {
  const answers = new StaleIfErrorCache<string>(() => 2);
  for (const name of ["a", "b", "c", "b"]) await answers.fetchOrStale(name, async () => `${name}!`);

  expect(await answers.fetchOrStale("b", away)).toBe("b!");
  expect(await answers.fetchOrStale("c", away)).toBe("c!");
  await expect(answers.fetchOrStale("a", away)).rejects.toThrow("gone");
  await expect(answers.fetchOrStale("b", refused)).rejects.toThrow("no");
});
