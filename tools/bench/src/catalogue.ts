/**
 * `npm run bench catalogue`: measures one agent among thousands of emulated members, beside
 * HashiCorp Serf and Consul, and updates `docs/internals/benchmarks/gateway.md`.
 *
 * With either option, the results are only printed:
 *
 *     npm run bench catalogue -- --members 5000    # one cluster size
 *     npm run bench catalogue -- --against COMMIT  # beside an earlier commit, instead of the peers
 */
import { parseArgs } from "node:util";
import { condaProgram } from "@x/test-support/conda-programs";
import { ourProgram, referenceProgram } from "@x/test-support/programs";
import { releasedProgram } from "@x/test-support/released-program";
import { useNodeDefaults } from "./install-package.ts";
import { consulVersion, currentConditions, requireIdleMachine } from "./run-conditions.ts";
import { conditionsText } from "./report.ts";
import { restartInNamespaces } from "./run-in-namespace.ts";
import { registrationText } from "./scale/registration-latency.ts";
import { startConsul, startSerf, type Subject } from "./scale/subjects.ts";
import { ROUND_COUNT, untilQuiet, workloads } from "./scale/workloads.ts";
import { summarize } from "./statistics.ts";
import { formatNumber, table, writeBlocks } from "./update-docs.ts";

const { against, members } = parseArgs({
  options: { against: { type: "string" }, members: { type: "string" } },
}).values;
// Build the earlier commit first, because the namespace has no network access.
const earlier = against === undefined ? undefined : await releasedProgram(against);
restartInNamespaces();
useNodeDefaults();

const [ours, reference, consul] = [ourProgram(), referenceProgram(), condaProgram("consul")];
if (reference === undefined || consul === undefined) {
  throw new Error("install HashiCorp Serf and Consul, as .ci/run does");
}
const conditions = (against ?? members) ? undefined : await currentConditions(reference);
const memberCounts = members === undefined ? [500, 5_000, 10_000] : [Number(members)];
const starters: Readonly<Record<string, (memberCount: number) => Promise<Subject>>> = {
  "This project": (count) => startSerf(ours, count),
  ...(earlier
    ? { [`Commit ${against}`]: (count: number) => startSerf(earlier, count) }
    : {
        "HashiCorp Serf": (count) => startSerf(reference, count),
        Consul: (count) => startConsul(consul, count),
      }),
};

/** Samples by row title, program and cluster size. */
const samples: Record<string, Record<string, Record<number, number[]>>> = {};
for (const memberCount of memberCounts) await measure(memberCount);
const results = table([
  ["Measurement", "Program", ...memberCounts.map((count) => `${formatNumber(count)} members`)],
  ...Object.entries(samples).flatMap(([title, byProgram]) =>
    Object.entries(byProgram).map(([program, bySize], position) =>
      [position === 0 ? title : "", program].concat(Object.values(bySize).map(cellOf)),
    ),
  ),
]);
console.log(results);
if (conditions !== undefined) {
  const source = conditionsText({ ...conditions, consul: consulVersion() });
  const catalogue = [results, source, await registrationText(ours)].join("\n\n");
  await requireIdleMachine();
  await writeBlocks("docs/internals/benchmarks/gateway.md", { catalogue });
}

async function measure(memberCount: number): Promise<void> {
  const subjects = new Map<string, Subject>();
  for (const [name, start] of Object.entries(starters))
    subjects.set(name, await start(memberCount));
  for (const workload of workloads) {
    console.error(`${memberCount} members: ${workload.name}`);
    for (let round = 0; round < ROUND_COUNT; round += 1) {
      for (const [name, subject] of subjects) {
        await Promise.all([...subjects.values()].map(({ pid }) => untilQuiet(pid)));
        for (const [title, value] of Object.entries(await workload(subject, round))) {
          const bySize = ((samples[title] ??= {})[name] ??= {});
          (bySize[memberCount] ??= []).push(value);
        }
      }
    }
  }
  for (const subject of subjects.values()) await subject.close();
}

function cellOf(values: readonly number[]): string {
  const { median, min, max } = summarize(values);
  return `${formatNumber(median)} (${formatNumber(min)} to ${formatNumber(max)})`;
}
