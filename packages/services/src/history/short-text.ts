/** Shortens the free text in a record, so that a few long strings cannot displace the history. */

/** How many characters remain at each end. A user event of the default size limit stays whole. */
const END_LENGTH = 256;

/** Omits the middle of a long string, because versions and image names often differ at the end. */
export function shortText(text: string, endLength: number = END_LENGTH): string {
  if (text.length <= 2 * endLength + 1) return text;
  // Unlike a slice, the joined characters do not keep the long string in memory.
  const characters = Array.from(text);
  const omittedCount = characters.length - 2 * endLength;
  return omittedCount > 1 ? characters.toSpliced(endLength, omittedCount, "…").join("") : text;
}
