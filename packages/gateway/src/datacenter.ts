/**
 * Validates a datacenter name, which is also used as a DNS label.
 *
 * @returns the name in lower case, or `dc1` for an empty string.
 * @throws {RangeError} if the name is invalid.
 */
export function parseDatacenter(text: string): string {
  const name = text.trim().toLowerCase() || "dc1";
  if (/^[\w-]{1,63}$/.test(name)) return name;
  throw new RangeError(
    `${JSON.stringify(text)} is not a valid datacenter name: use up to 63 letters, digits, - and _`,
  );
}
