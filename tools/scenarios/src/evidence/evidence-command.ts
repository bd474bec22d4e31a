/** `pnpm sim evidence`: reproduces published experiments with this implementation. */
import { stdout } from "node:process";
import { writeBlocks } from "@x/bench/update-docs";
import { readArguments } from "../arguments.ts";
import { UsageError } from "../scenario.ts";
import { epidemicEvidence } from "./epidemic-evidence.ts";
import { lifeguardEvidence } from "./lifeguard-evidence.ts";
import { networkEvidence } from "./network-evidence.ts";
import { rapidEvidence } from "./rapid-evidence.ts";
import { stormEvidence } from "./storm-evidence.ts";
import { swimEvidence } from "./swim-evidence.ts";

/** The experiments by name. Each function returns its results as Markdown tables. */
const ALL = new Map<string, () => string | Promise<string>>([
  ["swim", swimEvidence],
  ["lifeguard", lifeguardEvidence],
  ["rapid", rapidEvidence],
  ["epidemic", epidemicEvidence],
  ["storms", stormEvidence],
  ["networks", networkEvidence],
]);

/**
 * Runs the named experiments, or all by default. `--write` also updates
 * `docs/internals/benchmarks/simulation.md`.
 */
export async function evidenceCommand(args: readonly string[]): Promise<number> {
  const { switches, words } = readArguments(args, [], ["write"]);
  const unknown = words.find((name) => !ALL.has(name));
  if (unknown !== undefined) {
    throw new UsageError(`evidence: ${unknown}: must be ${[...ALL.keys()].join(", ")}`);
  }
  for (const [name, measure] of ALL) {
    if (words.length > 0 && !words.includes(name)) continue;
    const tables = await measure();
    stdout.write(`## ${name}\n\n${tables}\n\n`);
    if (switches.has("write"))
      await writeBlocks("docs/internals/benchmarks/simulation.md", { [name]: tables });
  }
  return 0;
}
