import { expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

it("askMember reaches the new process if the member restarts before it responds", async () => {
  const echo = defineQuery<string, string>("echo");
  const network = createTestNetwork({ latencyMs: 1 });
  const [requester] = await network.startCluster(["asker", "web-1"]);
  const response = echo.askMember(requester, "web-1", "hello", { timeoutMs: 20_000 });
  await network.advance(500);

  network.crash("web-1");
  const restarted = await network.start({ name: "web-1", join: ["asker"] });
  void echo.answer(restarted, (request) => request);

  expect(await network.until(response)).toBe("hello");
  await network.close();
});
