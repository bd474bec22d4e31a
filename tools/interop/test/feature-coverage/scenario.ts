/** One story in which entries of the program's tables do their job. */
import type { Form, ScenarioHarness } from "./scenario-harness.ts";

/** To add a case: add an entry to a scene, or a scene to a list of scenes (`agentScenes`, …). */
export interface Scenario {
  readonly title: string;
  /**
   * What is seen when an entry does its job, by its name: `key retry_join` (its flag is tried as
   * well), `command query -format`, `rpc stats`.
   */
  readonly expected: Readonly<Record<string, unknown>>;
  /** How settings are given; default: both ways, one after the other. */
  readonly forms?: readonly Form[];
  /** How the reference can be told the same; default: as `forms`. Empty = it has no such thing. */
  readonly referenceForms?: readonly Form[];
  /** Plays the story. @returns what was seen. */
  readonly play: (harness: ScenarioHarness) => Promise<Readonly<Record<string, unknown>>>;
}
