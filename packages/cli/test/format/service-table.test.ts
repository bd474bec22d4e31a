import type { InstanceJson } from "@x/services";
import { expect, it } from "vitest";
import { instanceCells } from "../../src/format/service-table.ts";

const HELD = { name: "a", address: "a:80", state: "held", held_until: "T" };

// Agents of all versions start the output of a held instance with these words.
it.each([
  ["held until T because it is flapping", "held until T because it is flapping"],
  ["connection refused", "held until T; connection refused"],
])("shows the end of a hold once, given the output %j", (output, note) => {
  expect(instanceCells({ ...HELD, output } as InstanceJson).at(-1)).toBe(note);
});
