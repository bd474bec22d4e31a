/**
 * Recognises what a typed handler sends in place of an answer that it cannot give: a MessagePack
 * extension that holds JSON (`node/typed/error-response.ts`).
 *
 * A handler sends it for every direct query, because `askMember` of earlier releases needs it and looks
 * like any other query. So it is the asker that drops it, unless its caller has asked for failures.
 */
import { encodeName } from "@x/swim/wire/internal";

/** The number of the extension. */
export const ERROR_EXTENSION_TYPE = 0x45;
/** The first byte of an extension with a length of 8 bits, and of 16. Source: MessagePack specification. */
const EXT_8 = 0xc7;
const EXT_16 = 0xc8;
/** What follows the length. */
const BODY_PREFIX = [ERROR_EXTENSION_TYPE, ...encodeName('{"name":')];

/** Whether an answer is such a failure. Plain answers are any bytes, so its length and its opening must fit too. */
export function isErrorResponse(payload: Uint8Array): boolean {
  const [first, high = 0, low = 0] = payload;
  if (first !== EXT_8 && first !== EXT_16) return false;
  const [typeAt, length] = first === EXT_8 ? [2, high] : [3, high * 256 + low];
  return (
    payload.length === typeAt + 1 + length &&
    BODY_PREFIX.every((byte, at) => payload[typeAt + at] === byte)
  );
}
