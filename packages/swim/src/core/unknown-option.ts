/**
 * What happens to an option that a call does not know. It is ignored, since programs pass one object
 * to several calls. But a typing error would go unnoticed that way, so a name that looks like one gets
 * a warning.
 *
 * This is the only output of a core that is no report: the mistake is the programmer's, and the
 * misspelt option may be `onReport` itself.
 */

/** The part of Node, Bun, Deno and browsers that shows warnings. */
interface Platform {
  readonly process?: { emitWarning?(message: string, options: { readonly code: string }): void };
  readonly console?: { warn(message: string): void };
}

/** After warnings about this many names there are no more. */
const WARNED_NAME_LIMIT = 64;
/** A shorter name is not taken for the beginning of another, as `timeout` is for `timeoutMs`. */
const SHORTEST_BEGINNING = 4;
/** A misspelt name has about one error in this many letters. */
const LETTERS_PER_ERROR = 4;

const warnedNames = new Set<string>();

/**
 * Warns, once for each name, about keys of `options` that look like a misspelling of a known option
 * that is not given.
 *
 * @internal
 * @param call - what the options are for.
 */
export function warnOfMisspelling(call: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (known.includes(name) || warnedNames.has(name)) continue;
    const meant = known.find((option) => !(option in options) && looksLike(name, option));
    if (meant === undefined || warnedNames.size >= WARNED_NAME_LIMIT) continue;
    warnedNames.add(name);
    const message = `${name} is no option of ${call} and is ignored: did you mean ${meant}?`;
    const { process, console } = globalThis as Platform;
    if (process?.emitWarning) process.emitWarning(message, { code: "UNKNOWN_OPTION" });
    else console?.warn(message);
  }
}

function looksLike(name: string, option: string): boolean {
  const given = name.toLowerCase().replaceAll(/[-_]/g, "");
  const meant = option.toLowerCase();
  if (given.length >= SHORTEST_BEGINNING && meant.startsWith(given)) return true;
  const errorLimit = Math.round(meant.length / LETTERS_PER_ERROR);
  return Math.abs(given.length - meant.length) <= errorLimit && errors(given, meant) <= errorLimit;
}

/** How many letters must be added, removed, replaced or swapped with their neighbour. */
function errors(given: string, meant: string): number {
  let older: number[] = [];
  let old = Array.from({ length: meant.length + 1 }, (_, index) => index);
  for (let i = 0; i < given.length; i += 1) {
    const row = [i + 1];
    for (let j = 0; j < meant.length; j += 1) {
      const isSwap = i > 0 && given[i] === meant[j - 1] && given[i - 1] === meant[j];
      const replaced = (old[j] ?? 0) + (given[i] === meant[j] ? 0 : 1);
      const swapped = isSwap ? (older[j - 1] ?? 0) + 1 : Infinity;
      row.push(Math.min(replaced, swapped, (old[j + 1] ?? 0) + 1, (row[j] ?? 0) + 1));
    }
    [older, old] = [old, row];
  }
  return old[meant.length] ?? 0;
}
