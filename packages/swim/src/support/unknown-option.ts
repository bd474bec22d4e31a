/**
 * "Did you mean" warnings for unknown options. Unknown options are not errors, because applications
 * often pass one object to several functions. A warning is printed only for a likely typo, or for
 * an option that the called function accepts under a different name.
 *
 * Unlike all other diagnostics, these warnings bypass the report mechanism. They are meant for the
 * developer, and the misspelt option could be `onReport` itself.
 */

/** The globals used to print warnings in Node, Bun, Deno and browsers. */
interface Platform {
  readonly process?: { emitWarning?(message: string, options: { readonly code: string }): void };
  readonly console?: { warn(message: string): void };
}

/** The maximum number of distinct names to warn about. */
const WARNED_NAME_LIMIT = 64;
/**
 * An unknown name must be at least this long to match the start or end of a known option, as
 * `timeout` matches `timeoutMs`.
 */
const MIN_PARTIAL_MATCH_LENGTH = 4;
/** Typo detection allows one edit per this many characters. */
const CHARACTERS_PER_EDIT = 4;

/**
 * The options that leave a member insecure if they are missing. For each option, `others` lists
 * valid alternatives, `lookalikes` matches wrong names that callers might use for it, and `effect`
 * describes the risk.
 */
const SECURITY_OPTIONS = [
  {
    meant: "encryptKey",
    others: ["keyring", "keyringPath", "swim.keyring"],
    lookalikes:
      /^(gossip|cluster|serf|swim|shared|primary)?(encrypt|keyring|keyfile|(secret)?keys?$|secret$)/,
    effect: "this member runs unencrypted",
  },
  {
    meant: "bind",
    others: ["transport"],
    lookalikes: /^(bind|listen)|^(host|address|iface|interface)$/,
    effect: "this member listens on all addresses",
  },
];

const warnedNames = new Set<string>();

/**
 * Warns about keys that look like a typo of a known option, unless that option is also set. Each
 * key is reported only once.
 *
 * @internal
 * @param call - the function name to use in the warning.
 */
export function warnOfMisspelling(call: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (known.includes(name) || warnedNames.has(name)) continue;
    const absent = known.filter((option) => !(option in options));
    const meant =
      absent.find((option) => looksLike(name, option)) ??
      absent.find((option) => isWordSuffixOf(name, option));
    if (meant !== undefined) warn(call, name, meant);
  }
}

/**
 * Warns about options that exist, but under a different name or at a different nesting level. Each
 * option is reported only once.
 *
 * @param places - maps each misplaced option to its correct name.
 * @internal
 */
export function warnOfMisplacing(
  call: string,
  options: object,
  places: ReadonlyMap<string, string>,
): void {
  for (const [name, value] of Object.entries(options)) {
    const meant = places.get(name);
    if (meant !== undefined && value !== undefined) warn(call, name, meant);
  }
}

/**
 * Warns if the caller apparently tried to set an encryption key or bind address, but used an
 * unknown option or an empty key. Callers often use another library's name, such as `secretKey` for
 * `encryptKey`, which is too different for typo detection to catch. Call this before
 * `warnOfMisspelling` and `warnOfMisplacing`.
 *
 * @param isKnown - whether an option name is valid. Nested options are passed as `swim.NAME`.
 * @internal
 */
export function warnOfExposure(
  call: string,
  options: object,
  isKnown: (name: string) => boolean,
): void {
  const { swim } = options as { readonly swim?: unknown };
  const given = [
    ...Object.entries(options),
    ...Object.entries(swim ?? {}).map(([name, value]) => [`swim.${name}`, value] as const),
  ].flatMap(([name, value]) => (value === undefined || value === false ? [] : name));
  const baseName = (name: string): string => normalizeName(name.replace("swim.", ""));
  for (const { meant, others, lookalikes, effect } of SECURITY_OPTIONS) {
    if (given.some((name) => isKnown(name) && [meant, ...others].includes(name))) continue;
    // An empty key typically comes from an unset environment variable.
    if (meant === "encryptKey" && meant in options)
      printWarning(`encryptKey of ${call} is empty, so ${effect}`, "EMPTY_KEY");
    for (const name of given) {
      if (!isKnown(name) && lookalikes.test(baseName(name))) warn(call, name, meant, effect);
    }
  }
}

/** Warns once per name. Security warnings, which have an `effect`, are printed every time. */
function warn(call: string, name: string, meant: string, effect?: string): void {
  const hasRoom = warnedNames.size < WARNED_NAME_LIMIT;
  if (effect === undefined && (warnedNames.has(name) || !hasRoom)) return;
  if (hasRoom) warnedNames.add(name);
  const ignored = effect === undefined ? "ignored" : `ignored, so ${effect}`;
  printWarning(
    `${name} is not an option of ${call} and is ${ignored}: did you mean ${meant}?`,
    "UNKNOWN_OPTION",
  );
}

/** Emits a process warning, or logs it to the console in a browser. @internal */
export function printWarning(message: string, code: string): void {
  const { process, console } = globalThis as Platform;
  if (process?.emitWarning) process.emitWarning(message, { code });
  else console?.warn(message);
}

function looksLike(name: string, option: string): boolean {
  const [given, meant] = [normalizeName(name), normalizeName(option)];
  if (given.length >= MIN_PARTIAL_MATCH_LENGTH && meant.startsWith(given)) return true;
  const editLimit = Math.round(meant.length / CHARACTERS_PER_EDIT);
  if (Math.abs(given.length - meant.length) > editLimit) return false;
  return editDistance(given, meant) <= editLimit;
}

/**
 * Matches a suffix at a word boundary: `tags` matches `filterTags`, but `port` does not match
 * `transport`.
 */
function isWordSuffixOf(name: string, option: string): boolean {
  const words = option.split(/(?=[A-Z])|[-_.]/);
  const ends = words.map((_, first) => normalizeName(words.slice(first).join("")));
  return (
    normalizeName(name).length >= MIN_PARTIAL_MATCH_LENGTH && ends.includes(normalizeName(name))
  );
}

function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[-_]/g, "");
}

/**
 * Returns the edit distance, counting insertions, deletions, substitutions and transpositions.
 *
 * Source: optimal string alignment distance (Damerau 1964; Wagner and Fischer 1974).
 *
 * @internal
 */
export function editDistance(given: string, meant: string): number {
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
