/** Converts payloads to text if possible, otherwise to base64. */

const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Has one of the two fields: text if the bytes are UTF-8, otherwise base64. */
export function payloadFields(
  payload: Uint8Array,
): { readonly payload: string } | { readonly payloadBase64: string } {
  try {
    return { payload: strictDecoder.decode(payload) };
  } catch {
    return { payloadBase64: Buffer.from(payload).toString("base64") };
  }
}
