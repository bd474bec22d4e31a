/**
 * What happens to an option that a call does not know. It is ignored, since programs pass one object
 * to several calls. But a typing error would go unnoticed that way, so a name that looks like one gets
 * a warning. So does an option that this call has under another name.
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
/** A shorter name is not taken for a part of another, as `timeout` is for `timeoutMs`. */
const MIN_PARTIAL_MATCH_LENGTH = 4;
/** A misspelt name has about one error in this many letters. */
const LETTERS_PER_ERROR = 4;

/** The options without which a member is open to strangers, and the letters of names that may stand for them. */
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
 * Warns, once for each name, about keys of `options` that look like a misspelling of a known option
 * that is not given.
 *
 * @internal
 * @param call - what the options are for.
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
 * Warns, once for each name, about options of a related call that this one has elsewhere.
 *
 * @param places - for each such option, what this call names it.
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
 * Warns if a member starts without a key or without `bind`, although an unknown or empty option seems to give one.
 * Other programs have many names for these, which look nothing like ours. Call it before the other two.
 *
 * @param isKnown - whether the call takes an option of this name. Those in `swim` are asked for as `swim.NAME`.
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
    // As from an environment variable that is not set.
    if (meant === "encryptKey" && meant in options)
      printWarning(`encryptKey of ${call} is empty, so ${effect}`, "EMPTY_KEY");
    for (const name of given) {
      if (!isKnown(name) && lookalikes.test(baseName(name))) warn(call, name, meant, effect);
    }
  }
}

/** A warning with an `effect` comes for every member that has it. */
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

function printWarning(message: string, code: string): void {
  const { process, console } = globalThis as Platform;
  if (process?.emitWarning) process.emitWarning(message, { code });
  else console?.warn(message);
}

function looksLike(name: string, option: string): boolean {
  const [given, meant] = [normalizeName(name), normalizeName(option)];
  if (given.length >= MIN_PARTIAL_MATCH_LENGTH && meant.startsWith(given)) return true;
  const errorLimit = Math.round(meant.length / LETTERS_PER_ERROR);
  if (Math.abs(given.length - meant.length) > errorLimit) return false;
  return editDistance(given, meant) <= errorLimit;
}

/** As `tags` is of `filterTags`, but `port` is not of `transport`. */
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
 * How many letters must be added, removed, replaced or swapped with their neighbour.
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
