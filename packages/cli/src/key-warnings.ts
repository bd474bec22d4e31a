/** Finds the members that a change of keys would lock out. */
import { fetchPrograms } from "@x/agent/doctor";
import type { RpcClient } from "@x/agent/rpc-client";
import { formatNameList } from "./warnings.ts";

/** An autoscaled cluster may list hundreds of members that have left. */
const LEFT_NAME_LIMIT = 10;

/**
 * Asks all members whether they keep changed keys across a restart. HashiCorp's agents and earlier
 * releases do not say, so they are not named.
 */
export async function keyringWarnings(client: RpcClient): Promise<string[]> {
  const names = (await client.membersFiltered({ status: "alive" })).map(({ name }) => name);
  const programs = await fetchPrograms((query) => client.query(query), names);
  const silent = names.filter((name) => !programs.has(name));
  const forgetful = names.filter((name) => (programs.get(name)?.keys ?? "file") !== "file");
  return [
    silent.length > 0 && `no response from ${formatNameList(silent)}.`,
    forgetful.length > 0 &&
      `there is no keyring file on ${formatNameList(forgetful)}. After a restart, such a member ` +
        "reverts to encrypt_key and is locked out if the cluster uses another key. Set " +
        "keyring_file instead.",
  ].filter((text) => text !== false);
}

/** A member that was away while a key was installed cannot read the others once they use it. */
export async function missingKeyWarnings(client: RpcClient, key: string): Promise<string[]> {
  const { keys, memberCount } = await client.listKeys();
  const count = Object.hasOwn(keys, key) ? (keys[key] ?? 0) : 0;
  // The change itself fails for a key that nobody has, and says why.
  if (count === 0 || count >= memberCount) return [];
  return [`only ${count} of ${memberCount} members have this key. Run 'serf keys -install' again.`];
}

/** A machine that was shut down gracefully has left, and will return with the keys that it had. */
export async function leftMemberWarnings(client: RpcClient): Promise<string[]> {
  const left = (await client.membersFiltered({ status: "left" })).map(({ name }) => name).sort();
  if (left.length === 0) return [];
  const moreCount = left.length - LEFT_NAME_LIMIT;
  // HashiCorp Serf and earlier releases do not report the order in which members left.
  const recent = moreCount > 0 ? await client.call("left-members", null) : undefined;
  const names = (recent?.names ?? left).slice(0, LEFT_NAME_LIMIT).join(", ");
  const more = moreCount > 0 ? ` and ${moreCount} ${recent ? "that left earlier" : "more"}` : "";
  return [
    `members that have left do not receive key changes: ${names}${more}. Before you start such a ` +
      "member again, give it a copy of the current keyring file.",
  ];
}
