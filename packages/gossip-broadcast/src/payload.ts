/** Measures payloads, including the binary types that JavaScript callers pass for a `Uint8Array`. */

type Binary = Uint8Array | DataView | ArrayBufferLike;

/**
 * Returns the size of a payload in bytes.
 *
 * @throws {TypeError} if the payload has no size, because it would never fit in a packet.
 */
export function payloadSize(payload: Uint8Array): number {
  const size: unknown = payload.byteLength ?? payload.length;
  if (typeof size === "number") return size;
  const type = Object.prototype.toString.call(payload).slice("[object ".length, -1);
  throw new TypeError(`payload must be a Uint8Array, got a value of type ${type}: encode it first`);
}

/** Returns a byte view of an `ArrayBuffer` or a `DataView`, and any other payload unchanged. */
export function asBytes(payload: Binary): Uint8Array {
  if ((payload as Uint8Array).length !== undefined) return payload as Uint8Array;
  return ArrayBuffer.isView(payload)
    ? new Uint8Array(payload.buffer, payload.byteOffset, payload.byteLength)
    : new Uint8Array(payload);
}
