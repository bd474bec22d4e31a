/**
 * Plays the scenes in which the entries of the program's tables do their job, with our program and
 * with the reference's, which must show the same.
 */
import { describe, expect, it } from "vitest";
import { ourProgram, type Program, referenceProgram } from "../../src/programs.ts";
import { bothForms, scenarios } from "./all-scenarios.ts";
import type { Scenario } from "./scenario.ts";
import { type Form, ScenarioHarness } from "./scenario-harness.ts";

const reference = referenceProgram();
/** Seconds on a machine with nothing else to do. */
const waitTimeoutMs = 180_000;
const ours = ourProgram();
const runs = scenarios.flatMap((scene) => [
  ...(scene.forms ?? bothForms).map((form) => ({ scene, program: ours, form })),
  ...(reference === undefined
    ? []
    : (scene.referenceForms ?? scene.forms ?? bothForms).map((form) => ({
        scene,
        program: reference,
        form,
      }))),
]);

describe.concurrent("settings do their job", () => {
  it.each(runs.map((run) => [run.scene.title, run.program.name, run.form, run] as const))(
    "%s (%s, by %s)",
    async (_title, _name, _form, run) => {
      expect(await play(run)).toEqual(run.scene.expected);
    },
    waitTimeoutMs,
  );
});

async function play({
  scene,
  program,
  form,
}: {
  readonly scene: Scenario;
  readonly program: Program;
  readonly form: Form;
}): Promise<Readonly<Record<string, unknown>>> {
  const harness = new ScenarioHarness(program, form);
  try {
    return await scene.play(harness);
  } finally {
    await harness.close();
  }
}
