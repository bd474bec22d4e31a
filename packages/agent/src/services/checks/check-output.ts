/** What a check says to people. Every member may ask for it. */

/** The longest output, in bytes of UTF-8. */
export const OUTPUT_BYTES = 512;

/** The start of a text, in whole characters. */
export function cutOutput(text: string, byteLimit: number = OUTPUT_BYTES): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(Math.max(0, byteLimit)));
  return text.slice(0, read);
}

/** The end of a text, in whole characters. A script says last what went wrong. */
export function endOfOutput(text: string): string {
  const bytes = Buffer.from(text);
  let start = Math.max(0, bytes.length - OUTPUT_BYTES);
  while (((bytes[start] ?? 0) & 0xc0) === 0x80) start += 1;
  return bytes.subarray(start).toString();
}
