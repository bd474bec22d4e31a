/** Measures payloads, including the binary types that JavaScript callers pass for a `Uint8Array`. */

type Binary = Uint8Array | DataView | ArrayBufferLike;

/** Returns the size of a payload in bytes, or NaN for a value that has no size. */
export function payloadSize(payload: Uint8Array): number {
  return typeof payload.byteLength === "number" ? payload.byteLength : Number(payload.length);
}

/** Returns a byte view of an `ArrayBuffer` or a `DataView`, and any other payload unchanged. */
export function asBytes(payload: Binary): Uint8Array {
  if ((payload as Uint8Array).length !== undefined) return payload as Uint8Array;
  return ArrayBuffer.isView(payload)
    ? new Uint8Array(payload.buffer, payload.byteOffset, payload.byteLength)
    : new Uint8Array(payload);
}
