/** Defines a scenario: an end-to-end test of several settings, flags or commands. */
import type { Form, ScenarioHarness } from "./scenario-harness.ts";

/**
 * An end-to-end test that observes the effect of several features. To cover a new feature, extend
 * an existing scenario, or add a new scenario to a list such as `agentScenarios`.
 */
export interface Scenario {
  readonly title: string;
  /**
   * The expected observation for each feature. Features have names such as `key retry_join` (which
   * also covers the setting's flag), `command query -format` and `rpc stats`.
   */
  readonly expected: Readonly<Record<string, unknown>>;
  /**
   * The ways of passing settings to our agent. The scenario runs once for each way. Default: both a
   * file and flags.
   */
  readonly forms?: readonly Form[];
  /**
   * The ways of passing settings to HashiCorp Serf. An empty array skips HashiCorp Serf. Defaults
   * to `forms`.
   */
  readonly referenceForms?: readonly Form[];
  /** Runs the scenario and returns the observations to compare with `expected`. */
  readonly play: (harness: ScenarioHarness) => Promise<Readonly<Record<string, unknown>>>;
}
