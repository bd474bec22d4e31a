/**
 * Checks whether more failures are likely to follow the first, as after a rack outage or partition.
 *
 * Every machine that renders templates runs this check at the same time, so pinging all members
 * would cost quadratic traffic. A large cluster is checked with a stratified sample instead. A list
 * can become empty only if all its members are unresponsive, so pinging any one of them reveals it.
 */
import { DIRECT_MEMBER_LIMIT } from "@x/serf/node/internal";
import { isDrained } from "@x/services";
import type { ClusterAgent, ClusterCatalogue, ClusterMember } from "../agent/cluster-agent.ts";
import { findUnresponsiveMembers } from "../agent/unresponsive-members.ts";
import { memoised } from "./memoised.ts";
import { serviceKey } from "./render-input.ts";

/** The maximum number of other members that one check pings. */
export const PINGED_MEMBER_LIMIT = 32;
/** Several suspects are pinged, because a suspicion can be a false positive. */
const PINGED_SUSPECT_LIMIT = 3;
/** The room for member names in one query, which is half of the default `query_size_limit`. */
const NAME_BYTES_LIMIT = 512;

/**
 * Checks whether members that are still listed as alive are unresponsive.
 *
 * @param failed - the members that have just failed.
 */
export async function expectsMoreFailures(
  agent: ClusterAgent,
  catalogue: ClusterCatalogue,
  failed: readonly ClusterMember[],
): Promise<boolean> {
  const peers = catalogue
    .members()
    .filter(({ name, status }) => status === "alive" && name !== catalogue.self);
  if (peers.length <= PINGED_MEMBER_LIMIT) return (await findUnresponsiveMembers(agent)).length > 0;
  for (const names of directBatches(sample(catalogue, { peers, failed })))
    if ((await findUnresponsiveMembers(agent, names)).length > 0) return true;
  return false;
}

/**
 * Picks some suspects, and a peer for each service and tag value that has lost a member. The
 * smallest groups come first, because they are the closest to being empty. Random peers fill the
 * rest of the first query, and reveal a partition.
 */
function sample(
  catalogue: ClusterCatalogue,
  { peers, failed }: Readonly<Record<"peers" | "failed", readonly ClusterMember[]>>,
): readonly string[] {
  const picked = new Set<string>();
  const fillFrom = (candidates: string[], size: number): void => {
    while (picked.size < Math.min(size, PINGED_MEMBER_LIMIT)) {
      const [name] = candidates.splice(Math.floor(Math.random() * candidates.length), 1);
      if (name === undefined) return;
      picked.add(name);
    }
  };
  const names = peers.map(({ name }) => name);
  fillFrom(
    names.filter((name) => catalogue.suspects.has(name)),
    PINGED_SUSPECT_LIMIT,
  );
  for (const group of affectedGroups(catalogue, { peers, failed }).toSorted(
    (left, right) => left.length - right.length,
  ))
    if (!group.some((name) => picked.has(name))) fillFrom(group, picked.size + 1);
  fillFrom(names, DIRECT_MEMBER_LIMIT);
  return [...picked];
}

/**
 * Returns the peers of each service, service tag and tag value that has lost a member. Peers that
 * get no traffic count only in a group without others, because templates usually omit them.
 */
function affectedGroups(
  catalogue: ClusterCatalogue,
  { peers, failed }: Readonly<Record<"peers" | "failed", readonly ClusterMember[]>>,
): readonly string[][] {
  const servingOf = memoised((service: string) => new Set(catalogue.service(service)?.serving));
  function* groupsOf(member: ClusterMember): Generator<[key: string, isServing: boolean]> {
    for (const instance of catalogue.instancesOn(member.name)) {
      const service = serviceKey(instance);
      for (const tag of ["", ...instance.serviceTags])
        yield [`service ${service} ${tag}`, servingOf(service).has(instance)];
    }
    for (const [key, value] of Object.entries(member.tags))
      yield [`tag ${key}=${value}`, !isDrained(member)];
  }
  const groups = new Map<string, Record<"serving" | "idle", string[]>>();
  for (const member of failed)
    for (const [key] of groupsOf(member)) groups.set(key, { serving: [], idle: [] });
  for (const peer of peers)
    for (const [key, isServing] of groupsOf(peer))
      groups.get(key)?.[isServing ? "serving" : "idle"].push(peer.name);
  return Array.from(groups.values(), ({ serving, idle }) => (serving.length > 0 ? serving : idle));
}

/** Splits the names into batches that our agent queries by unicast instead of gossip. */
function directBatches(names: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const name of names) {
    const last = batches.at(-1);
    const fits =
      last !== undefined &&
      last.length < DIRECT_MEMBER_LIMIT &&
      Buffer.byteLength(last.join("") + name) <= NAME_BYTES_LIMIT;
    if (fits) last.push(name);
    else batches.push([name]);
  }
  return batches;
}
