/**
 * Masks tokens in a script's output. A script that prints its environment or traces its commands
 * would otherwise send them to the log, and to any member that sends a query.
 */

/**
 * The environment variables in which a script can find a token. The agent sets `SERF_SELF_RPC_AUTH`
 * for its scripts. They inherit `SERF_RPC_AUTH` if it is in the agent's own environment.
 */
export const TOKEN_VARIABLES: readonly string[] = ["SERF_SELF_RPC_AUTH", "SERF_RPC_AUTH"];
const NAME_LIMIT = Math.max(...TOKEN_VARIABLES.map((name) => name.length));
/** The maximum length of the punctuation and padding between the variable's name and its value. */
const SEPARATOR_LIMIT = 64;
/** A token of at least this many bytes does not occur in output by chance. */
const UNIQUE_BYTES = 16;
/** The length of the longest escape sequence for one byte, `'"'"'`. */
const ESCAPE_LIMIT = 5;
/** The characters that a shell or a JSON encoder inserts when it quotes a value. */
const ESCAPE_BYTES = Buffer.from(`\\'"`);

/** Returns the most bytes that a variable's name and one of the secrets can occupy in the output. */
export function maskSpan(secrets: readonly string[]): number {
  const longest = Math.max(0, ...secrets.map((secret) => Buffer.byteLength(secret)));
  return NAME_LIMIT + SEPARATOR_LIMIT + ESCAPE_LIMIT * longest;
}

/**
 * Overwrites each secret with asterisks. A short secret is masked only where it follows the name of
 * a token variable, because it may also be part of legitimate output.
 */
export function maskSecrets(output: Buffer, secrets: readonly string[]): Buffer {
  const masked = Buffer.from(output);
  for (const secret of new Set(secrets)) {
    const value = Buffer.from(secret);
    const mask = (start: number): number => {
      // Search the original output, because one secret may contain another.
      const length = printedLength(output.subarray(start), value);
      masked.fill("*", start, start + length);
      return length;
    };
    if (value.length < UNIQUE_BYTES) {
      for (const start of afterVariableNames(output)) mask(start);
      continue;
    }
    // Continue after each match, because matching again inside it would take quadratic time.
    for (let start = 0; start < output.length;)
      start += output[start] === value[0] ? Math.max(1, mask(start)) : 1;
  }
  return masked;
}

/** Yields each offset at which the value of a token variable may start. */
function* afterVariableNames(output: Buffer): Iterable<number> {
  const pattern = new RegExp(`(${TOKEN_VARIABLES.join("|")})(\\W{1,${SEPARATOR_LIMIT}})`, "g");
  // Latin-1 maps each byte to one character, so the offsets also hold for binary output.
  const text = output.toString("latin1");
  for (const { index, 1: name = "", 2: separator = "" } of text.matchAll(pattern)) {
    // The token may itself begin with punctuation, so try every length of the separator.
    for (let length = 1; length <= separator.length; length += 1)
      yield index + name.length + length;
  }
}

/** Returns how many bytes `value` occupies at the start of `output`, or 0 if it is not there. */
function printedLength(output: Buffer, value: Buffer): number {
  let matched = 0;
  for (const [index, byte] of output.entries()) {
    if (byte === value[matched]) matched += 1;
    else if (matched === 0 || !ESCAPE_BYTES.includes(byte)) break;
    if (matched === value.length) return index + 1;
  }
  return 0;
}
