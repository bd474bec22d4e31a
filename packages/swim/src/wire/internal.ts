/**
 * `@x/swim/wire/internal`: msgpack, name and address codecs for the other packages in this
 * repository. They may change in any release.
 *
 * @packageDocumentation
 */
export { budgetedReader } from "./decoding-budget.ts";
export { rethrowDecoderBugs, toWireError } from "./error-boundary.ts";
export { addressBytes, addressText, canonicalAddress, sameAddress } from "./ip.ts";
export { MsgpackFields } from "./msgpack-dialect.ts";
export { MsgpackReader } from "./msgpack-reader.ts";
export { MsgpackScanner } from "./msgpack-scanner.ts";
export { MsgpackWriter } from "./msgpack-writer.ts";
export {
  bytes,
  checkedCount,
  type Entries,
  flag,
  float,
  type Format,
  list,
  mapOf,
  optional,
  record,
  signed,
  signed64,
  text,
  unsigned,
  unsigned64,
  zeroValue,
} from "./record-format.ts";
export { StreamBuffer } from "./stream-buffer.ts";
export { decodeName, encodeName, nameByteLength } from "./utf8.ts";
