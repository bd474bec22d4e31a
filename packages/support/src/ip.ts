/**
 * Converts IP addresses between wire bytes and strings.
 *
 * When bound to 0.0.0.0, memberlist advertises its IPv4 address in the 16-byte IPv4-mapped form.
 * memberlist compares addresses byte for byte, so it treats the 4-byte and 16-byte forms as
 * different addresses. We therefore store each address exactly as received, and normalise it only
 * to display, contact or compare it.
 *
 * Source: wire specification §9, §13.
 */

const MAPPED_PREFIX_BYTES = 12;

/**
 * Formats an IP address as a string.
 *
 * @param bytes - 4 or 16 bytes. An IPv4-mapped address is formatted as IPv4.
 * @returns dotted IPv4, or IPv6 in the canonical form of RFC 5952.
 * @throws {RangeError} for any other length.
 *
 * @example
 * addressText(Uint8Array.of(127, 0, 0, 1)); // => "127.0.0.1"
 */
export function addressText(bytes: Uint8Array): string {
  const canonical = canonicalAddress(bytes);
  if (canonical.length === 4) return canonical.join(".");
  const groups: number[] = [];
  for (let i = 0; i < 16; i += 2) groups.push(((canonical[i] ?? 0) << 8) | (canonical[i + 1] ?? 0));
  const gap = longestZeroRun(groups);
  const head = groups.slice(0, gap.start).map(hexadecimal).join(":");
  if (gap.length === 0) return head;
  return `${head}::${groups
    .slice(gap.start + gap.length)
    .map(hexadecimal)
    .join(":")}`;
}

/**
 * Parses an IP address into bytes.
 *
 * @internal
 * @param text - dotted IPv4, or IPv6 without brackets. A zone (`%eth0`) is ignored, because it has
 *   no meaning for other members.
 * @returns 4 bytes for IPv4, 16 for IPv6.
 * @throws {RangeError} if the string is not an IP address.
 *
 * @example
 * addressBytes("::1").length; // => 16
 */
export function addressBytes(text: string): Uint8Array {
  const bytes = text.includes(":") ? ipv6Bytes(text.replace(/%.*$/s, "")) : ipv4Bytes(text);
  if (bytes === undefined) throw new RangeError(`not an IP address: ${JSON.stringify(text)}`);
  return bytes;
}

/**
 * Normalises an IPv4-mapped address to 4 bytes.
 *
 * @returns a 4-byte view of a mapped address. Any other address is returned unchanged.
 * @throws {RangeError} unless there are 4 or 16 bytes.
 */
export function canonicalAddress(bytes: Uint8Array): Uint8Array {
  if (bytes.length !== 4 && bytes.length !== 16) {
    throw new RangeError(`an IP address must be 4 or 16 bytes, got ${bytes.length}`);
  }
  return isMapped(bytes) ? bytes.subarray(MAPPED_PREFIX_BYTES) : bytes;
}

/** Compares two addresses, treating an IPv4 address and its mapped form as equal. */
export function sameAddress(first: Uint8Array, second: Uint8Array): boolean {
  const firstStart = isMapped(first) ? MAPPED_PREFIX_BYTES : 0;
  const secondStart = isMapped(second) ? MAPPED_PREFIX_BYTES : 0;
  const length = first.length - firstStart;
  if (length !== second.length - secondStart) return false;
  for (let i = 0; i < length; i += 1) {
    if (first[firstStart + i] !== second[secondStart + i]) return false;
  }
  return true;
}

/**
 * Whether the bytes are a valid 4-byte or 16-byte member address. Unspecified, multicast and
 * limited broadcast addresses are rejected, so that a packet sent to a member cannot reach many
 * machines.
 *
 * Source: wire specification §13.
 */
export function isMemberAddress(bytes: Uint8Array): boolean {
  if (bytes.length !== 4 && bytes.length !== 16) return false;
  const start = isMapped(bytes) ? MAPPED_PREFIX_BYTES : 0;
  const isIpv4 = bytes.length - start === 4;
  const first = bytes[start] ?? 0;
  if (isIpv4 ? first >= 224 && first <= 239 : first === 0xff) return false;
  let all = 0xff;
  let any = 0;
  for (let i = start; i < bytes.length; i += 1) {
    all &= bytes[i] ?? 0;
    any |= bytes[i] ?? 0;
  }
  return any !== 0 && !(isIpv4 && all === 0xff);
}

function isMapped(bytes: Uint8Array): boolean {
  if (bytes.length !== 16 || bytes[10] !== 0xff || bytes[11] !== 0xff) return false;
  for (let i = 0; i < 10; i += 1) if (bytes[i] !== 0) return false;
  return true;
}

function hexadecimal(group: number): string {
  return group.toString(16);
}

/** The first longest run of at least two zero groups, which RFC 5952 §4.2 writes as `::`. */
function longestZeroRun(groups: readonly number[]): { start: number; length: number } {
  let best = { start: groups.length, length: 0 };
  let start = 0;
  for (let i = 0; i <= groups.length; i += 1) {
    if (groups[i] === 0) continue;
    if (i - start >= 2 && i - start > best.length) best = { start, length: i - start };
    start = i + 1;
  }
  return best;
}

function ipv4Bytes(text: string): Uint8Array | undefined {
  const match = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/.exec(text);
  if (match === null) return undefined;
  const bytes = new Uint8Array(4);
  for (let i = 0; i < 4; i += 1) {
    const digits = match[i + 1] ?? "";
    // Reject leading zeros, which some parsers read as octal (RFC 6943 §3.1.1).
    if ((digits.length > 1 && digits.startsWith("0")) || Number(digits) > 255) return undefined;
    bytes[i] = Number(digits);
  }
  return bytes;
}

function ipv6Bytes(text: string): Uint8Array | undefined {
  const halves = text.split("::");
  const head = ipv6Groups(halves[0] ?? "", halves.length === 1);
  const tail = halves.length === 1 ? [] : ipv6Groups(halves[1] ?? "", true);
  if (halves.length > 2 || head === undefined || tail === undefined) return undefined;
  const count = head.length + tail.length;
  if (halves.length === 1 ? count !== 8 : count > 7) return undefined;
  const bytes = new Uint8Array(16);
  head.forEach((group, i) => bytes.set([group >>> 8, group & 0xff], 2 * i));
  tail.forEach((group, i) => bytes.set([group >>> 8, group & 0xff], 16 - 2 * (tail.length - i)));
  return bytes;
}

/**
 * Parses the colon-separated groups on one side of an IPv6 address's `::`, or of the whole address
 * if it has no `::`.
 *
 * @param isLast - whether `text` ends the address, the only place where dotted IPv4 is allowed.
 */
function ipv6Groups(text: string, isLast: boolean): number[] | undefined {
  if (text === "") return [];
  const groups: number[] = [];
  const parts = text.split(":");
  for (const [i, part] of parts.entries()) {
    if (/^[0-9a-fA-F]{1,4}$/.test(part)) {
      groups.push(Number.parseInt(part, 16));
      continue;
    }
    const embedded = isLast && i === parts.length - 1 ? ipv4Bytes(part) : undefined;
    if (embedded === undefined) return undefined;
    const [a = 0, b = 0, c = 0, d = 0] = embedded;
    groups.push((a << 8) | b, (c << 8) | d);
  }
  return groups;
}
