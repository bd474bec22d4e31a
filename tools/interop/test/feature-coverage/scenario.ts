/** Defines a scenario: an end-to-end test of several settings, flags or commands. */
import type { Form, ScenarioHarness } from "./scenario-harness.ts";

/** To cover a feature, extend a scenario or add a new one to a list such as `agentScenarios`. */
export interface Scenario {
  readonly title: string;
  /**
   * The expected observation for each feature. Features have names such as `key retry_join` (which
   * also covers the setting's flag), `command query -format` and `rpc stats`.
   */
  readonly expected: Readonly<Record<string, unknown>>;
  /** How to pass settings to our agent. Default: one run with a file and one with flags. */
  readonly forms?: readonly Form[];
  /** How to pass settings to HashiCorp Serf, or empty to skip it. Defaults to `forms`. */
  readonly referenceForms?: readonly Form[];
  /** Runs the scenario and returns the observations to compare with `expected`. */
  readonly play: (harness: ScenarioHarness) => Promise<Readonly<Record<string, unknown>>>;
}
