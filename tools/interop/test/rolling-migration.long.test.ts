/** docs/migration.md: among HashiCorp's agents, any agent is replaced by today's and back. */
import { describe, it } from "vitest";
import { canRunPods } from "../src/pod-network.ts";
import { ourProgram, referenceProgram, type Program } from "../src/programs.ts";
import { releasedProgram } from "../src/released-program.ts";
import { ADDRESSINGS, replaceInTurn, type Addressing } from "../src/rolling-migration.ts";

const reference = referenceProgram() as Program;
const canRun = reference !== undefined && (await canRunPods());
const EACH_EVENT_ONCE = ["event-0 0", "event-1 1", "event-2 2"];
const byDefault = ADDRESSINGS["no flag"] as Addressing;

describe.skipIf(!canRun).concurrent("a replaced agent", { timeout: 240_000 }, () => {
  it.for(Object.entries(ADDRESSINGS))(
    "HashiCorp's, ours, HashiCorp's: %s",
    async ([, addressing], { expect }) => {
      const programs = [reference, ourProgram(), reference];

      const { handled, neighbourLog } = await replaceInTurn(reference, programs, addressing);

      expect(handled).toEqual(EACH_EVENT_ONCE);
      expect(neighbourLog).not.toContain("Conflicting address");
    },
  );

  it("ours, HashiCorp's, ours, each after the last has failed", async ({ expect }) => {
    const programs = [ourProgram(), reference, ourProgram()];

    const { handled, neighbourLog } = await replaceInTurn(reference, programs, byDefault, {
      awaitsFailure: true,
    });

    expect(handled).toEqual(EACH_EVENT_ONCE);
    expect(neighbourLog).not.toContain("Conflicting address");
  });

  it("e206de5, which has the other form of the address, and today's", async ({ expect }) => {
    const earlier = await releasedProgram("e206de5");

    const { handled } = await replaceInTurn(reference, [earlier, ourProgram(), earlier], byDefault);

    expect(handled).toEqual(EACH_EVENT_ONCE);
  });
});
