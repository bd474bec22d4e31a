/** Runs the feature scenarios against our agent and HashiCorp Serf, expecting equal results. */
import { describe, expect, it } from "vitest";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { bothForms, scenarios } from "./all-scenarios.ts";
import type { Scenario } from "./scenario.ts";
import { type Form, ScenarioHarness } from "./scenario-harness.ts";

const reference = referenceProgram();
/**
 * The timeout of one scenario. It is long enough for a busy machine, although a scenario takes only
 * seconds on an idle machine.
 */
const scenarioTimeoutMs = 180_000;
const ours = ourProgram();
const runs = scenarios.flatMap((scenario) => [
  ...(scenario.forms ?? bothForms).map((form) => ({ scenario, program: ours, form })),
  ...(reference === undefined
    ? []
    : (scenario.referenceForms ?? scenario.forms ?? bothForms).map((form) => ({
        scenario,
        program: reference,
        form,
      }))),
]);

describe.concurrent("feature scenarios", () => {
  it.each(runs.map((run) => [run.scenario.title, run.program.name, run.form, run] as const))(
    "%s (%s, by %s)",
    async (_title, _name, _form, run) => {
      expect(await runScenario(run)).toEqual(run.scenario.expected);
    },
    scenarioTimeoutMs,
  );
});

async function runScenario({
  scenario,
  program,
  form,
}: {
  readonly scenario: Scenario;
  readonly program: Program;
  readonly form: Form;
}): Promise<Readonly<Record<string, unknown>>> {
  const harness = new ScenarioHarness(program, form);
  try {
    return await scenario.play(harness);
  } finally {
    await harness.close();
  }
}
