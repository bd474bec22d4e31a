/** Converts payloads to text if possible, otherwise to base64. */

const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Returns the JSON field for a payload: `payload` with the text if the bytes are valid UTF-8, and
 * `payloadBase64` otherwise.
 */
export function payloadFields(
  payload: Uint8Array,
): { readonly payload: string } | { readonly payloadBase64: string } {
  try {
    return { payload: strictDecoder.decode(payload) };
  } catch {
    return { payloadBase64: Buffer.from(payload).toString("base64") };
  }
}
