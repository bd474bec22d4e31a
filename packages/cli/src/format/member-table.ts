/**
 * Formats the members for `serf members`.
 *
 * Source: CLI specification §5.1.
 */
import { joinHostPort } from "@x/agent/formats";
import { sortedKeys } from "@x/agent/formats/internal";
import type { RpcMember } from "@x/agent/rpc-client";
import { formatColumns } from "./columns.ts";

/** `dc=eu,role=web`. */
export function tagsText(tags: Readonly<Record<string, string>>): string {
  const entries = Object.entries(sortedKeys(tags));
  return entries.map(([name, value]) => `${name}=${value}`).join(",");
}

/** Sorts by name in byte order, so that the order is always the same. */
export function sortMembers(members: readonly RpcMember[]): readonly RpcMember[] {
  return members.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Rows of name, address, status and tags. With `isDetailed`, also the protocol versions. */
export function memberTable(members: readonly RpcMember[], isDetailed: boolean): string {
  const rows = members.map(({ name, address, port, status, tags, versions }) => {
    const row = [name, joinHostPort(address, port), status, tagsText(tags)];
    if (isDetailed) {
      const { delegateMin, delegateMax, delegateCurrent } = versions;
      row.push(
        `Protocol Version: ${delegateCurrent}`,
        `Available Protocol Range: [${delegateMin}, ${delegateMax}]`,
      );
    }
    return row;
  });
  return formatColumns(rows).trim();
}
