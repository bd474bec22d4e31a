/** Runs under Jest, where Node's own errors and objects are of another realm than the packages. */
import { mkdtempSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

test("a member makes a new snapshot, and carries a cloned Date", async () => {
  const network = createTestNetwork();
  const serf = await network.start({ name: "blue", snapshotPath: `${mkdtempSync("state-")}/new` });
  const echo = defineQuery("echo");
  void echo.answer(serf, (value) => value);

  const answer = echo.askMember(serf, "blue", structuredClone({ at: new Date(5) }));

  expect((await network.until(answer)).at.getTime()).toBe(5);
  await network.close();
});
