/** Warns about members that a key rotation would lock out of the cluster. */
import type { RpcClient, RpcKeyOutcome } from "@x/agent/rpc-client";
import { queryPrograms } from "../connection/member-programs.ts";
import type { Terminal } from "../terminal.ts";
import { formatNameList } from "../warnings.ts";

/**
 * The maximum number of names in the warning about members that have left. Autoscaling can leave
 * hundreds of such members in the list.
 */
const LEFT_NAME_LIMIT = 10;

/**
 * Warns about members that do not respond, or that would lose key changes on restart because they
 * have no keyring file. Members that run HashiCorp Serf do not report whether they have a keyring
 * file, so they are assumed to have one.
 */
export async function keyringWarnings(client: RpcClient, terminal: Terminal): Promise<string[]> {
  const names = (await client.membersFiltered({ status: "alive" })).map(({ name }) => name);
  const programs = await queryPrograms(client, terminal, names);
  const silent = names.filter((name) => !programs.has(name));
  const withoutKeyringFile = names.filter(
    (name) => (programs.get(name)?.keys ?? "file") !== "file",
  );
  return [
    silent.length > 0 && `no response from ${formatNameList(silent)}.`,
    withoutKeyringFile.length > 0 &&
      `there is no keyring file on ${formatNameList(withoutKeyringFile)}. After a restart, such a member ` +
        "reverts to encrypt_key and is locked out if the cluster uses another key. Set " +
        "keyring_file instead.",
  ].filter((text) => text !== false);
}

/**
 * Warns if some members lack `key`, for example because they were offline during its installation.
 * Those members could not decrypt messages once the key becomes primary.
 */
export function missingKeyWarnings(outcome: RpcKeyOutcome, key: string): string[] {
  const { keys, memberCount, errorCount } = outcome;
  const count = countOf(keys, key);
  // No warning is needed if no member has the key, because `-use` then fails with a clear error.
  if (count === 0 || count >= memberCount) return [];
  const advice = errorCount > 0 ? "See 'serf keys -list'" : "Run 'serf keys -install' again";
  return [`only ${count} of ${memberCount} members have this key. ${advice}.`];
}

/**
 * Warns if some members still encrypt with `key`. They would refuse to remove it, and the others
 * could no longer decrypt their messages.
 *
 * @param notify - receives a warning that must not fail the command, because nothing can resolve it.
 */
export function primaryKeyWarnings(
  { primaryKeys = {}, memberCount, responseCount, errorCount }: RpcKeyOutcome,
  key: string,
  notify: (warning: string) => void,
): string[] {
  const listedCount = responseCount - errorCount;
  // If all members report an error, such as disabled encryption, `-remove` reports it too.
  if (errorCount >= memberCount) return [];
  if (listedCount < memberCount)
    return [
      `only ${listedCount} of ${memberCount} members listed their keys. See 'serf keys -list'.`,
    ];
  const unknownCount = Object.values(primaryKeys).reduce((rest, each) => rest - each, memberCount);
  if (unknownCount > 0)
    notify(
      `cannot check whether ${unknownCount} of ${memberCount} members still encrypt with this key, ` +
        "because they or the local agent do not report primary keys.",
    );
  const count = countOf(primaryKeys, key);
  // No warning is needed if all members use the key, because `-remove` then fails on each of them.
  if (count === 0 || count >= memberCount) return [];
  return [
    `this is still the primary key of ${count} of ${memberCount} members, which would be locked ` +
      "out. Run 'serf keys -use' with the new key again.",
  ];
}

/** Looks up a key as the user typed it. Agents also accept line breaks and non-zero spare bits. */
function countOf(counts: Readonly<Record<string, number>>, key: string): number {
  return new Map(Object.entries(counts)).get(Buffer.from(key, "base64").toString("base64")) ?? 0;
}

/** Warns about members that have left, because they may restart later with outdated keys. */
export async function leftMemberWarnings(client: RpcClient): Promise<string[]> {
  const left = (await client.membersFiltered({ status: "left" })).map(({ name }) => name).sort();
  if (left.length === 0) return [];
  const moreCount = left.length - LEFT_NAME_LIMIT;
  // If too many members have left to list them all, ask the agent which left most recently.
  // HashiCorp Serf does not support that request, so there list the first members by name.
  const recent = moreCount > 0 ? await client.call("left-members", null) : undefined;
  const names = (recent?.names ?? left).slice(0, LEFT_NAME_LIMIT).join(", ");
  const more = moreCount > 0 ? ` and ${moreCount} ${recent ? "that left earlier" : "more"}` : "";
  return [
    `members that have left do not receive key changes: ${names}${more}. Before you start such a ` +
      "member again, give it a copy of the current keyring file.",
  ];
}
