/**
 * `npm run bench client`: benchmarks `serviceClient`, and writes the tables of
 * `docs/internals/benchmarks/client.md`.
 */
import { type CallRecord, FAULTS, runFault } from "./client/failover.ts";
import { throughputRatios } from "./client/throughput.ts";
import { machine, formatNumber, table, today, writeBlocks } from "./update-docs.ts";
import { requireIdleMachine } from "./run-conditions.ts";
import { summarize } from "./statistics.ts";

const RUN_COUNT = 5;

async function failover(): Promise<string[][]> {
  const rows = [["Fault", "Client", "Calls", "Failed GETs", "Failed POSTs", "POSTs run twice"]];
  for (const [name, fault] of Object.entries(FAULTS)) {
    const records: CallRecord[] = [];
    for (let run = 0; run < RUN_COUNT; run += 1) records.push(...(await runFault(fault)));
    for (const client of new Set(records.map((record) => record.client))) {
      const calls = records.filter((record) => record.client === client);
      const failed = (method: string) =>
        calls.filter((call) => !call.isOk && call.method === method);
      const columns = [calls, failed("GET"), failed("POST"), calls.filter((call) => call.ranTwice)];
      rows.push([name, `\`${client}\``, ...columns.map(({ length }) => formatNumber(length))]);
    }
  }
  return rows;
}

async function throughput(): Promise<string[][]> {
  const small = await throughputRatios(3);
  const large = await throughputRatios(1_000);
  const rows = [...small.keys()].map((name) => [
    name,
    ...[small, large].map((ratios) => summarize(ratios.get(name) ?? []).median.toFixed(2)),
  ]);
  return [["Client", "3 instances", "1,000 instances"], ...rows];
}

const wanted = process.argv.slice(2);
for (const [name, measure] of Object.entries({ throughput, failover })) {
  if (wanted.length > 0 && !wanted.includes(name)) continue;
  await requireIdleMachine();
  const block = `${table(await measure())}\n\nMeasured on ${today()} on ${machine()}.`;
  console.log(block);
  await writeBlocks("docs/internals/benchmarks/client.md", { [name]: block });
}
