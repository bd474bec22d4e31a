/**
 * Which member of a cluster owns a key.
 *
 * Read `ownership.ts` (owners among a list of names), `shards.ts` (owners that change), then
 * `follow-shards.ts`, `eligible-members.ts` and `pause-guard.ts` (the members of a running cluster), and `owner-query.ts`.
 *
 * @packageDocumentation
 */
export type { ListedMember, Selection } from "./eligible-members.ts";
export { followShards, type FollowShardsOptions, type RunningMember } from "./follow-shards.ts";
export type { AskOwnerOptions, OwnerQuery, OwnerQueryOptions } from "./owner-query.ts";
export { Ownership } from "./ownership.ts";
export { Shards, type ShardChange, type Stoppable } from "./shards.ts";
