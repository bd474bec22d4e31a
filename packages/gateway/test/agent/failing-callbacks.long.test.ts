import { until } from "@x/test-support";
import { expect, it } from "vitest";
import { startAgent } from "../../../agent/test/support/running-agents.ts";
import { failingCallback, watchers } from "../support/failing-watchers.ts";
import { pausable } from "../support/pausable-proxy.ts";

it.each(watchers)("%s survives a callback that throws while the agent hangs", async (_, watch) => {
  const { fail, warningCount } = failingCallback();
  const { agent } = await startAgent("own");
  const proxy = await pausable(agent.rpcPort ?? expect.unreachable());
  const catalogue = await watch(`127.0.0.1:${proxy.port}`, fail);

  proxy.pause();
  await until(() => fail.mock.calls.length > 0);
  proxy.resume();
  await agent.services.register([{ name: "web", port: 80 }]);

  await expect.poll(() => [...catalogue.serviceNames()]).toEqual(["web"]);
  expect(fail).toHaveBeenCalledWith(expect.stringContaining("has not responded"));
  expect(warningCount()).toBe(fail.mock.calls.length);
});
