/** Keeps a log line within the size at which its receiver would split it. */

const ELLIPSIS = "…";

/**
 * Truncates a line to `byteLimit` bytes of UTF-8, at a character boundary. A truncated line ends
 * with an ellipsis, which counts towards the limit.
 */
export function truncateLine(line: string, byteLimit: number): string {
  if (Buffer.byteLength(line) <= byteLimit) return line;
  const buffer = new Uint8Array(byteLimit - Buffer.byteLength(ELLIPSIS));
  return line.slice(0, new TextEncoder().encodeInto(line, buffer).read) + ELLIPSIS;
}
