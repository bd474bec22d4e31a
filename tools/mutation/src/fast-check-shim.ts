/**
 * Replaces fast-check during mutation testing, to run fewer cases per property and skip shrinking.
 *
 * The cases are a prefix of those in a normal test run, so the normal run kills the same mutants.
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

// Tests use both default and named imports.
export default { ...fastCheck, assert };
