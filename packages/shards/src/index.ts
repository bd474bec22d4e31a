/**
 * Assigns keys to cluster members by rendezvous hashing.
 *
 * To read the source, start with `ownership.ts` (hashing) and `shards.ts` (ownership changes).
 * `follow-shards.ts`, `eligible-members.ts` and `pause-guard.ts` track a running cluster, and
 * `owner-query.ts` routes requests to a key's owner.
 *
 * @packageDocumentation
 */
export type { ListedMember, Selection } from "./eligible-members.ts";
export { followShards, type FollowShardsOptions, type RunningMember } from "./follow-shards.ts";
export type { AskOwnerOptions, OwnerQuery, OwnerQueryOptions } from "./owner-query.ts";
export { Ownership } from "./ownership.ts";
export { Shards, type ShardChange, type Stoppable } from "./shards.ts";
