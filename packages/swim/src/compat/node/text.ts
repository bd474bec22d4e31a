/**
 * `@x/swim/text`, as it was released. Our own packages use `@x/swim/text/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `TextDecoder`. */
  decodeText,
  /** @deprecated Use `TextDecoder`. */
  type DecodedText,
} from "../../node/runtime/decode-text.ts";
