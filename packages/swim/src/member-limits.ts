/** Limits on member names and metadata. */

/** The maximum size of a member's metadata. Source: behaviour specification §14. */
export const META_LIMIT_BYTES = 512;

/** Whether a name has control characters. Source: wire specification §13.6. */
export function hasControlCharacter(name: string): boolean {
  for (let index = 0; index < name.length; index += 1) {
    const unit = name.charCodeAt(index);
    if (unit < 0x20 || unit === 0x7f) return true;
  }
  return false;
}
