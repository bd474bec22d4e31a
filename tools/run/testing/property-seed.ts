import * as fc from "fast-check";
import { workload } from "@x/test-support";

/** The number of runs for properties that do not set their own. */
fc.configureGlobal({ numRuns: workload({ local: 25, full: 100 }) });

/**
 * Property tests use a fixed seed, so that failures are reproducible. Set `PROPERTY_SEED` to
 * `random` to generate new cases, or to a number to replay a run. To replay a CI run, also set
 * `TEST_FULL=1`, which selects the same number of cases.
 */
const wanted = process.env["PROPERTY_SEED"] ?? "20261126";
if (wanted !== "random") fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(wanted) });
