/**
 * Tests the packages under Jest, which loads them in a different JavaScript realm from Node's
 * built-in modules. `instanceof` therefore fails for values that Node creates.
 */
import { mkdtempSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

test("a member creates a snapshot file and round-trips a Date from another realm", async () => {
  const network = createTestNetwork();
  const serf = await network.start({ name: "blue", snapshotPath: `${mkdtempSync("state-")}/new` });
  const echo = defineQuery("echo");
  void echo.answer(serf, (value) => value);

  const response = echo.askMember(serf, "blue", structuredClone({ at: new Date(5) }));

  expect((await network.until(response)).at.getTime()).toBe(5);
  await network.close();
});
