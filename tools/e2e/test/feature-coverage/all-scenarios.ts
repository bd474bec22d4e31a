/** All feature scenarios, slowest first. */
import { agentScenarios } from "./agent-scenarios.ts";
import { commandScenarios } from "./command-scenarios.ts";
import { detectionScenario } from "./detection-scenario.ts";
import { gatewayScenarios } from "./gateway-scenarios.ts";
import { rpcScenario } from "./rpc-scenario.ts";
import type { Scenario } from "./scenario.ts";
import type { Form } from "./scenario-harness.ts";
import { timingScenarios } from "./timing-scenarios.ts";

export const bothForms: readonly Form[] = ["file", "flags"];
export const scenarios: readonly Scenario[] = [
  ...timingScenarios,
  detectionScenario,
  rpcScenario,
  ...agentScenarios,
  ...gatewayScenarios,
  ...commandScenarios,
];
