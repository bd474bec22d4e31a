/**
 * What a member sends in place of an answer that it cannot give, so that its asker need not wait.
 *
 * Only a typed caller of a direct query gets it (`wire/error-response-marker.ts`). It is a MessagePack extension,
 * which no plain value can be, and holds JSON.
 */
import { decode, encode, ExtData } from "@msgpack/msgpack";
import { errorCode, isError, messageOf } from "@x/swim/internal";
import { decodeName, encodeName } from "@x/swim/wire/internal";
import { ERROR_EXTENSION_TYPE, isErrorResponse } from "../../wire/error-response-marker.ts";

/** A longer text is cut. */
const MESSAGE_LENGTH_LIMIT = 2_000;

/** Why a member has not answered. */
export interface ErrorResponse {
  readonly isTooLarge: boolean;
  /** With the `name`, `message` and `code` of what was thrown there. */
  readonly error: Error;
}

/** Encodes what was thrown. Its stack stays here. */
export function encodeErrorResponse(
  thrown: unknown,
  { isTooLarge }: { readonly isTooLarge: boolean },
): Uint8Array {
  const [name, message, code] = [
    isError(thrown) ? thrown.name : "Error",
    messageOf(thrown),
    errorCode(thrown),
  ].map((text) => String(text).slice(0, MESSAGE_LENGTH_LIMIT));
  const json = JSON.stringify({ name, message, code, isTooLarge });
  return encode(new ExtData(ERROR_EXTENSION_TYPE, encodeName(json)));
}

/** @returns `undefined` for an ordinary answer. @throws if it begins like a failure, and is none. */
export function decodeErrorResponse(payload: Uint8Array): ErrorResponse | undefined {
  if (!isErrorResponse(payload)) return undefined;
  const json = decodeName((decode(payload) as ExtData).data as Uint8Array);
  const { name, message, code, isTooLarge } = JSON.parse(json) as Record<string, unknown>;
  const fields = { name: String(name), ...(code !== "" && { code: String(code) }) };
  return {
    isTooLarge: isTooLarge === true,
    error: Object.assign(new Error(String(message)), fields),
  };
}
