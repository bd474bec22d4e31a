/** The names, addresses and services of the emulated members, by their index. */

/** The number of instances of every service except `node`, which runs on all members. */
export const INSTANCE_COUNT = 50;

export function nameOf(index: number): string {
  return `ip-${addressOf(index).join("-")}`;
}

export function addressOf(index: number): Uint8Array {
  return Uint8Array.of(127, 10, Math.floor(index / 250), 1 + (index % 250));
}

/** Returns a member's services. The first members run `web`, which the HAProxy recipe lists. */
export function servicesOf(index: number): readonly string[] {
  const group = Math.floor(index / INSTANCE_COUNT);
  return ["node", group === 0 ? "web" : `api-${group}`, `cache-${group}`];
}

export function indexesBelow(length: number): readonly number[] {
  return Array.from({ length }, (_, index) => index);
}
