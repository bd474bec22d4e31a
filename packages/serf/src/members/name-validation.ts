/** Which names a member may have. Source: Serf specification §16 rule 1. */
import { encodeName } from "@x/swim/wire/internal";

/** Longest name if names are validated. */
export const NAME_BYTES_LIMIT = 128;

/**
 * Deviation: the empty name is always refused. The reference accepts it without validation, but
 * cannot address such a member. Names with line breaks are accepted as in the reference, but not
 * written to the snapshot.
 *
 * @param isStrict - allows only letters, digits, `-` and `.`, and at most 128 bytes.
 * @returns the problem, or `undefined` if the name is valid.
 *
 * @example
 * validateMemberName("web-1.eu", true); // => undefined
 */
export function validateMemberName(name: string, isStrict: boolean): string | undefined {
  if (name === "") return "the member name must not be empty";
  if (!isStrict) return undefined;
  if (!/^[A-Za-z0-9.-]+$/.test(name)) {
    return `Node name contains invalid characters ${name} , Valid characters include all alpha-numerics and dashes and '.'`;
  }
  const { length } = encodeName(name);
  if (length > NAME_BYTES_LIMIT) {
    return `Node name is ${length} characters. Valid length is between 1 and ${NAME_BYTES_LIMIT} characters`;
  }
  return undefined;
}
