/**
 * `pnpm mutate`: runs mutation tests on the protocol logic.
 *
 * Exits with 0 if the mutation score is high enough and `survivors.md` lists exactly the mutants
 * that survive. Otherwise it exits with 1, or with 2 for a usage error.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exit, stderr, stdout } from "node:process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { mutantsOf } from "./mutants.ts";
import {
  chosen,
  judgeSurvivors,
  readPages,
  scoreOf,
  withFigures,
  type PackageSection,
} from "./results-page.ts";
import { runStryker } from "./run-stryker.ts";

const USAGE = `Usage: pnpm mutate [package …] [--files a.ts,b.ts] [--tests a,b] [--fresh] [--record] [--concurrency N]
  package        one of those in tools/mutation/results.md; all if none is named
  --files        only these of their decision files
  --tests        only the tests whose paths in the package's test/ begin so, which is faster
  --fresh        forget what earlier runs found
  --record       write the figures to tools/mutation/results.md
  --concurrency  workers, one unless told otherwise
`;

/** Minimum mutation score for each package. */
const MIN_SCORE_PERCENT = 85;

const root = fileURLToPath(new URL("../../../", import.meta.url));
const pageFile = join(root, "tools", "mutation", "results.md");
const survivorsFile = join(root, "tools", "mutation", "survivors.md");

interface Request {
  readonly packages: readonly PackageSection[];
  readonly tests: readonly string[];
  readonly concurrency: number;
  readonly isFresh: boolean;
  readonly isRecorded: boolean;
}

/** Parses the command line. Returns `undefined` for `--help`, and throws on invalid arguments. */
function readRequest(): Request | undefined {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: {
      files: { type: "string", default: "" },
      tests: { type: "string", default: "" },
      fresh: { type: "boolean", default: false },
      record: { type: "boolean", default: false },
      concurrency: { type: "string", default: "1" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) return undefined;
  const concurrency = Number(values.concurrency);
  if (!(Number.isSafeInteger(concurrency) && concurrency >= 1)) {
    throw new TypeError(`--concurrency needs a whole number from 1, got "${values.concurrency}"`);
  }
  const suffixes = values.files.split(",").filter(Boolean);
  const sections = readPages(readFileSync(pageFile, "utf8"), readFileSync(survivorsFile, "utf8"));
  const packages = chosen(sections, positionals, suffixes);
  return {
    packages,
    tests: values.tests.split(","),
    concurrency,
    isFresh: values.fresh,
    isRecorded: values.record,
  };
}

/**
 * Runs the mutation tests of each selected package and prints the results. Returns whether all
 * packages pass.
 */
function mutatePackages({ isRecorded, packages, ...run }: Request): boolean {
  let hasPassed = true;
  for (const section of packages) {
    const { files, name: packageName } = section;
    const report = runStryker({ root, packageName, files, ...run });
    const mutants = mutantsOf(report).filter(
      ({ fate, file }) => fate !== "ignored" && files.includes(file),
    );
    const { outdated, unexplained } = judgeSurvivors(mutants, section);
    for (const { file, line, name } of unexplained) {
      stdout.write(`survived, unexplained: ${file}:${line}  ${name}\n`);
    }
    for (const name of outdated) stdout.write(`explained, but does not survive: ${name}\n`);
    const { killed, percent } = scoreOf(mutants);
    stdout.write(
      `${packageName}: ${killed} of ${mutants.length} mutants died, ${percent.toFixed(1)} %\n`,
    );
    hasPassed &&= percent >= MIN_SCORE_PERCENT && unexplained.length + outdated.length === 0;
    if (!isRecorded) continue;
    const today = new Date().toISOString().slice(0, 10);
    const page = readFileSync(pageFile, "utf8");
    writeFileSync(pageFile, withFigures(page, packageName, mutants, today));
  }
  return hasPassed;
}

let request: Request | undefined;
try {
  request = readRequest();
} catch (error) {
  stderr.write(`${error instanceof Error ? error.message : String(error)}\n${USAGE}`);
  exit(2);
}
if (request === undefined) stdout.write(USAGE);
else exit(mutatePackages(request) ? 0 : 1);
