/**
 * Masks the RPC token in a script's output. A script that prints its environment would otherwise
 * send the token to the log, and to any member that sends a query.
 */

/** The environment variable that holds the token. */
export const TOKEN_VARIABLE = "SERF_SELF_RPC_AUTH";
/** The maximum length of the punctuation and padding between the variable's name and its value. */
const SEPARATOR_LIMIT = 64;
/** The length of the longest escape sequence for one byte, `'"'"'`. */
const ESCAPE_LIMIT = 5;

/** Returns the most bytes that the variable's name and value can occupy in the output. */
export function maskSpan(token: string): number {
  return TOKEN_VARIABLE.length + SEPARATOR_LIMIT + ESCAPE_LIMIT * Buffer.byteLength(token);
}

/**
 * Overwrites the token with asterisks where it follows the variable's name. Other occurrences stay,
 * because a short token may also be part of legitimate output.
 */
export function maskToken(output: Buffer, token: string): Buffer {
  if (token === "" || !output.includes(TOKEN_VARIABLE)) return output;
  // Latin-1 maps each byte to one character, so binary output survives.
  const value = Buffer.from(token).toString("latin1").replaceAll(/\W/g, escapedForms);
  const pattern = new RegExp(`(${TOKEN_VARIABLE}\\W{1,${SEPARATOR_LIMIT}})${value}`, "g");
  const masked = output
    .toString("latin1")
    .replaceAll(pattern, (whole, name: string) => name.padEnd(whole.length, "*"));
  return Buffer.from(masked, "latin1");
}

/** Returns a pattern for a special character, as `env`, `set` or a JSON encoder prints it. */
function escapedForms(character: string): string {
  if (character === "'") return String.raw`(?:'"'"'?|'\\''?|\\?')`;
  return `\\\\?\\x${Buffer.from(character, "latin1").toString("hex")}`;
}
