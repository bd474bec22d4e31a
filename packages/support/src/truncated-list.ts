import { oneLine } from "./untrusted-text.ts";

/**
 * Lists the first `limit` items and counts the rest.
 *
 * @param format - formats each item that is listed. By default, newlines are escaped, so that a
 *   member's name cannot split a message.
 *
 * @example
 * truncatedList(["a", "b", "c", "d"], 2); // => "a, b and 2 more"
 */
export function truncatedList(
  items: readonly string[],
  limit: number,
  format: (item: string) => string = oneLine,
): string {
  const listed = items
    .slice(0, limit)
    .map((item) => format(item))
    .join(", ");
  return items.length > limit ? `${listed} and ${items.length - limit} more` : listed;
}
