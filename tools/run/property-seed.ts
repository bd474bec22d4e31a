import * as fc from "fast-check";

/**
 * Property tests use a fixed seed, so that failures are reproducible. Set `PROPERTY_SEED` to
 * `random` to generate new cases, or to a number to replay a run.
 */
const wanted = process.env["PROPERTY_SEED"] ?? "20261126";
if (wanted !== "random") fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(wanted) });
