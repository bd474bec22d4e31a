/**
 * Replaces the global `performance` in the bundles. It returns the same time since the start of the
 * machine, but does not load Node's code for measurements.
 */
const { hrtime } = process;
const secondMs = 1e3;
const nanosecondMs = 1e-6;

export const performance = {
  /** Milliseconds with fractions. They never go back. */
  now() {
    const time = hrtime();
    return time[0] * secondMs + time[1] * nanosecondMs;
  },
};
