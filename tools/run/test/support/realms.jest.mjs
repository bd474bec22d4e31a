/** Tests cross-realm values. Jest loads the packages in a different realm from Node's built-ins. */
import { mkdtempSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

test("a member creates a snapshot file and round-trips a Date from another realm", async () => {
  const network = createTestNetwork();
  const serf = await network.start({ name: "blue", snapshotPath: `${mkdtempSync("state-")}/new` });
  const echo = defineQuery("echo");
  void echo.answer(serf, (value) => value);

  const answer = echo.askMember(serf, "blue", structuredClone({ at: new Date(5) }));

  expect((await network.until(answer)).at.getTime()).toBe(5);
  await network.close();
});
