import { expect, it, onTestFinished } from "vitest";
import { FakeAgent } from "../support/fake-agent.ts";

it.each([
  "register -service=db:3306",
  "register -service=db:3306 -id=db-1",
  "check -service=db:3306",
])("serf %s is rejected, because its check would block the machine", async (line) => {
  const agent = await FakeAgent.start();
  onTestFinished(() => agent.close());

  const { exitCode, stdout } = await agent.serf(line.split(" "));

  expect([exitCode, stdout]).toEqual([1, expect.stringContaining("mysqladmin ping")]);
});
