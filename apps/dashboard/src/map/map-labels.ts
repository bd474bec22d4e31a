/** The text of the map's labels. Names and tags are untrusted, and can be long. */

const MAX_LABEL_LENGTH = 24;

/**
 * Returns each member's label, keyed by full name. A name is not truncated if that would give two
 * members the same label.
 */
export function memberLabels(
  names: Iterable<string>,
  shortNames: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const labels = new Map<string, string>();
  const counts = new Map<string, number>();
  for (const name of names) {
    const label = labelText(shortNames.get(name) ?? name);
    labels.set(name, label);
    counts.set(label, (counts.get(label) ?? 0) + 1);
  }
  for (const [name, label] of labels)
    if (counts.get(label) !== 1) labels.set(name, printable(shortNames.get(name) ?? name));
  return labels;
}

/** Makes a string printable and truncates it. It keeps the end, where generated names differ. */
export function labelText(text: string): string {
  const letters = [...printable(text)];
  return letters.length <= MAX_LABEL_LENGTH
    ? letters.join("")
    : `…${letters.slice(1 - MAX_LABEL_LENGTH).join("")}`;
}

/** Strips control characters, including bidi overrides. */
function printable(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}]/gu, "");
}
