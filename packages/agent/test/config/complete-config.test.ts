import { until } from "@x/test-support";
import { expect, it } from "vitest";
import type { AgentConfig } from "../../src/config/agent-config.ts";
import { completeConfig } from "../../src/config/complete-config.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";

it("ignores a misspelt configuration field, with a warning", async () => {
  const warnings: string[] = [];
  const listener = ({ message }: Error): void => void warnings.push(message);
  process.on("warning", listener);

  const config = completeConfig({ snapshotPaht: "x" } as object as AgentConfig);
  await until("a warning", () => warnings.some((text) => text.includes("mean snapshotPath?")));
  process.off("warning", listener);

  expect(config).toEqual(defaultAgentConfig);
});
