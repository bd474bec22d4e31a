/** Spelling suggestions for mistyped commands, flags and settings. */
import { editDistance } from "./unknown-option.ts";

/**
 * Builds a suggestion to append to an error message, such as ` Did you mean "members"?`
 *
 * @returns an empty string if no known word is similar.
 */
export function didYouMean(word: string, known: readonly string[], prefix = ""): string {
  const limit = Math.max(1, Math.floor(word.length / 3));
  const [nearest] = known
    // The length difference is a lower bound on the edit distance, so filter by length first.
    .filter((candidate) => Math.abs(candidate.length - word.length) <= limit)
    .map((candidate) => ({ candidate, distance: editDistance(word.toLowerCase(), candidate) }))
    .filter(({ distance }) => distance <= limit)
    .sort((left, right) => left.distance - right.distance);
  return nearest === undefined ? "" : ` Did you mean "${prefix}${nearest.candidate}"?`;
}
