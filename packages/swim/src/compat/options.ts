/**
 * `@x/swim/options`, as it was released. Our own packages use `@x/swim/options/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Only our own packages need it. Copy it from the source. */
  editDistance,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  warnOfMisplacing,
  /** @deprecated Only our own packages need it. Copy it from the source. */
  warnOfMisspelling,
} from "../core/unknown-option.ts";
