/**
 * Lossless conversion between name bytes and strings, like Python's "surrogateescape" (PEP 383).
 *
 * Names are arbitrary bytes and are compared byte for byte. Replacing invalid UTF-8 with U+FFFD
 * could make two different names equal. Instead, each invalid byte is decoded as the lone surrogate
 * U+DC00 + byte (U+DC80…U+DCFF), which encodes back to the same byte. Valid UTF-8 never produces a
 * lone surrogate.
 *
 * `TextEncoder` does not support this scheme, and is also slower for short strings.
 */

/** The size of `encodeUtf8(text)`. */
export function utf8ByteLength(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) continue;
    if (unit < 0x800) {
      length += 1;
    } else if (isHighSurrogate(unit) && isLowSurrogate(text.charCodeAt(i + 1))) {
      length += 2;
      i += 1;
    } else if (!isEscapedByte(unit)) {
      length += 2;
    }
  }
  return length;
}

/**
 * Encodes a name as UTF-8, reversing `decodeUtf8`. That function represents invalid UTF-8 bytes as
 * the lone surrogates U+DC80…U+DCFF, so these are turned back into the bytes 0x80…0xff. Any other
 * lone surrogate becomes U+FFFD.
 *
 * @example
 * [...encodeUtf8("a\udcff")]; // => [97, 255]
 */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8ByteLength(text));
  writeUtf8(text, bytes, 0);
  return bytes;
}

/** Encodes a name into `target` at `offset`, and returns the offset after the last byte written. */
export function writeUtf8(text: string, target: Uint8Array, offset: number): number {
  let at = offset;
  for (let i = 0; i < text.length; i += 1) {
    let unit = text.charCodeAt(i);
    if (unit < 0x80) {
      target[at++] = unit;
    } else if (unit < 0x800) {
      target[at++] = 0xc0 | (unit >>> 6);
      target[at++] = 0x80 | (unit & 0x3f);
    } else if (isEscapedByte(unit)) {
      target[at++] = unit & 0xff;
    } else if (isHighSurrogate(unit) && isLowSurrogate(text.charCodeAt(i + 1))) {
      i += 1;
      const point = 0x10000 + ((unit & 0x3ff) << 10) + (text.charCodeAt(i) & 0x3ff);
      target[at++] = 0xf0 | (point >>> 18);
      target[at++] = 0x80 | ((point >>> 12) & 0x3f);
      target[at++] = 0x80 | ((point >>> 6) & 0x3f);
      target[at++] = 0x80 | (point & 0x3f);
    } else {
      if (unit >= 0xd800 && unit <= 0xdfff) unit = 0xfffd;
      target[at++] = 0xe0 | (unit >>> 12);
      target[at++] = 0x80 | ((unit >>> 6) & 0x3f);
      target[at++] = 0x80 | (unit & 0x3f);
    }
  }
  return at;
}

/**
 * Decodes UTF-8 losslessly, mapping each invalid byte to U+DC00 + byte.
 *
 * @param start - the offset of the first byte. Default 0.
 * @param end - the exclusive end offset. Default: the length of `bytes`.
 *
 * @example
 * decodeUtf8(Uint8Array.of(0x61, 0xff)); // => "a\udcff"
 */
export function decodeUtf8(
  bytes: Uint8Array,
  start: number = 0,
  end: number = bytes.length,
): string {
  let hash = 0;
  for (let i = start; i < end; i += 1) {
    const byte = bytes[i] ?? 0;
    if (byte >= 0x80) return decodeAnyName(bytes, start, end);
    hash = (Math.imul(hash, 31) + byte) | 0;
  }
  if (end - start > RECENT_NAME_BYTES) return decodeAscii(bytes, start, end);
  return decodeShortAscii(bytes, start, end, hash);
}

/**
 * A direct-mapped cache that interns up to 1024 recent names of at most 64 bytes. The same names
 * recur constantly, and reusing a string object saves `Map` from hashing it again.
 */
const RECENT_NAMES: string[] = [];
// Fill with `push`, because `Array.from` is twenty times slower during process startup.
for (let slot = 0; slot < 1024; slot += 1) RECENT_NAMES.push("");
const RECENT_NAME_BYTES = 64;

function decodeShortAscii(bytes: Uint8Array, start: number, end: number, hash: number): string {
  const slot = (hash ^ (hash >>> 10)) & 1023;
  const recent = RECENT_NAMES[slot] ?? "";
  if (recent.length === end - start) {
    let i = 0;
    while (start + i < end && recent.charCodeAt(i) === bytes[start + i]) i += 1;
    if (start + i === end) return recent;
  }
  const text = decodeAscii(bytes, start, end);
  RECENT_NAMES[slot] = text;
  return text;
}

/**
 * The number of UTF-16 code units passed to `String.fromCharCode` at a time. Passing too many
 * arguments at once would overflow the stack.
 */
const CHUNK_UNITS = 4096;

function decodeAscii(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  for (let at = start; at < end; at += CHUNK_UNITS) {
    const length = Math.min(CHUNK_UNITS, end - at);
    // Spreading a plain array is twice as fast as spreading a `Uint8Array`.
    const units: number[] = [];
    for (let i = 0; i < length; i += 1) units.push(bytes[at + i] ?? 0);
    text += String.fromCharCode(...units);
  }
  return text;
}

function decodeAnyName(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  let units: number[] = [];
  let at = start;
  while (at < end) {
    if (units.length >= CHUNK_UNITS) {
      text += String.fromCharCode(...units);
      units = [];
    }
    const length = sequenceLength(bytes, at, end);
    const lead = bytes[at] ?? 0;
    if (length === 0) {
      units.push(0xdc00 + lead);
      at += 1;
      continue;
    }
    let point = length === 1 ? lead : lead & (0x7f >>> length);
    for (let i = 1; i < length; i += 1) point = (point << 6) | ((bytes[at + i] ?? 0) & 0x3f);
    if (point < 0x10000) {
      units.push(point);
    } else {
      units.push(0xd7c0 + (point >>> 10), 0xdc00 + (point & 0x3ff));
    }
    at += length;
  }
  return text + String.fromCharCode(...units);
}

/**
 * Returns the length of the UTF-8 sequence at offset `at`, or 0 if the sequence is invalid.
 *
 * Source: Unicode Standard, table 3-7.
 */
function sequenceLength(bytes: Uint8Array, at: number, end: number): number {
  const lead = bytes[at] ?? 0;
  if (lead < 0x80) return 1;
  if (lead < 0xc2 || lead > 0xf4) return 0;
  const length = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (at + length > end) return 0;
  const second = bytes[at + 1] ?? 0;
  const low = lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
  const high = lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
  if (second < low || second > high) return 0;
  for (let i = 2; i < length; i += 1) {
    if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0;
  }
  return length;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit <= 0xdfff;
}

function isEscapedByte(unit: number): boolean {
  return unit >= 0xdc80 && unit <= 0xdcff;
}
