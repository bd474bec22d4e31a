/**
 * The deprecated `@x/swim/options` entry point, kept for backward compatibility. Packages in this
 * project use `@x/swim/support/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  editDistance,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  warnOfMisplacing,
  /** @deprecated This is an internal helper. Copy its source if you need it. */
  warnOfMisspelling,
} from "../support/unknown-option.ts";
