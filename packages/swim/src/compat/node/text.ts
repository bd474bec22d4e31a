/**
 * The deprecated `@x/swim/text` entry point, kept for backward compatibility. Packages in this
 * project use `@x/swim/text/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `TextDecoder`. */
  decodeText,
  /** @deprecated Use `TextDecoder`. */
  type DecodedText,
} from "../../node/support/decode-text.ts";
