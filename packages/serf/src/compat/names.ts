/** Deprecated exports of `@x/serf`, kept for backward compatibility. */
export {
  /** @deprecated Use `Buffer`. */
  Base64Error,
  /** @deprecated Use `Buffer`. */
  decodeBase64,
  /** @deprecated Use `Buffer`. */
  encodeBase64,
} from "../keys/base64.ts";
export {
  /** @deprecated Use `RegExp`, or the option `filterTags` of a query. */
  Re2Error,
  /** @deprecated Use `RegExp`, or the option `filterTags` of a query. */
  compileRe2,
  /** @deprecated Use `RegExp`, or the option `filterTags` of a query. */
  type Re2Expression,
  /** @deprecated Use `RegExp`, or the option `filterTags` of a query. */
  type Re2Options,
} from "../queries/re2-expression.ts";
export {
  /** @deprecated Intended for internal use. If you need it, copy it from the source. */
  eventBytes,
} from "../core/event-bytes.ts";
