/**
 * Replaces fast-check during mutation testing, to run fewer cases per property and skip shrinking.
 *
 * The cases that run here are the first cases of a normal test run, so a normal run would also kill
 * every mutant that is killed here.
 */
import fastCheck from "fast-check";

export * from "fast-check";

/** Maximum number of cases per property. */
const CASES = 40;

type Assert = typeof fastCheck.assert;

/** fast-check's `assert`, with fewer cases and no shrinking. */
export const assert: Assert = ((property, parameters) =>
  fastCheck.assert(property, {
    ...parameters,
    numRuns: Math.min(parameters?.numRuns ?? 100, CASES),
    endOnFailure: true,
  })) as Assert;

// Some tests use fast-check's default export, so it must also contain the replaced `assert`.
export default { ...fastCheck, assert };
