import type { ClusterMember, TrustedList } from "../../src/agent/gateway-agent.ts";

/** A member with an address of its own. */
export function member(
  name: string,
  tags: Readonly<Record<string, string>> = {},
  more: { readonly status?: string; readonly address?: readonly number[] } = {},
): ClusterMember {
  const bytes = Uint8Array.from(more.address ?? [10, 0, 0, 1]);
  return {
    name,
    address:
      bytes.length === 4
        ? bytes.join(".")
        : Array.from({ length: 8 }, (_, index) =>
            (((bytes[2 * index] ?? 0) << 8) | (bytes[2 * index + 1] ?? 0)).toString(16),
          ).join(":"),
    addressBytes: bytes,
    port: 7946,
    tags,
    status: more.status ?? "alive",
    versions: {
      protocolMin: 1,
      protocolMax: 5,
      protocolCurrent: 5,
      delegateMin: 2,
      delegateMax: 5,
      delegateCurrent: 5,
    },
  };
}

/** What strangers call themselves. */
export const hostileTexts: readonly string[] = [
  "<img src=x onerror=alert(1)>",
  "x; } server evil",
  "../../etc",
  "\u202egnp.exe",
  "🦀".repeat(128),
  'a"b\\c\n# HELP x',
];

/** The list of an agent that is cut off: the failed members are its last resort. */
export function cutOffList(members: readonly ClusterMember[]): TrustedList {
  const failed = members.filter(({ status }) => status === "failed");
  const lastResort = failed.map((each) => ({ ...each, status: "alive" }));
  return { members, suspects: new Set(), lastResort };
}

/** The bytes of `fd00::LAST`. */
export function ip6(last: number): readonly number[] {
  return [0xfd, ...Array.from({ length: 14 }, () => 0), last];
}
