/**
 * The child process that `run-in-namespace.ts` starts to run one measurement. It takes a `Job` as a
 * JSON argument, and prints the results as JSON.
 */
import { runInterleaved } from "./run-interleaved.ts";
import type { Job } from "./run-in-namespace.ts";
import { suites } from "./measurements.ts";

const { isShort, name, programs } = JSON.parse(process.argv[2] ?? "") as Job;
const measurement = Object.values(suites)
  .flat()
  .find((each) => each.name === name);
if (measurement === undefined) throw new Error(`there is no measurement ${name}`);
const values = await runInterleaved(measurement, programs, isShort);
process.stdout.write(JSON.stringify(values), () => process.exit(0));
