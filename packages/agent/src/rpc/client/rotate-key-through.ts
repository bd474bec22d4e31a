/** Runs a key rotation through an RPC connection, for the RPC client and for `serf keys -rotate`. */
import type { KeyCluster, KeyRotation, RotationAssumptions, RotationWording } from "@x/serf";
import type { Readiness } from "../../readiness.ts";
import type { RpcKeyOutcome } from "./client-records.ts";
import type { Cancellable } from "./rpc-session.ts";

export type { RotationAssumptions, RotationWording };

type Query = KeyCluster["query"];
type KeyChange = (key: string, options: Cancellable) => Promise<RpcKeyOutcome>;

/** The methods of `RpcClient` that a rotation uses. */
interface KeyClient extends Record<"installKey" | "useKey" | "removeKey", KeyChange> {
  listKeys(options: Cancellable): Promise<RpcKeyOutcome>;
  members(options: Cancellable): ReturnType<KeyCluster["members"]>;
  readiness(options: Cancellable): Promise<Readiness | undefined>;
  query(query: Parameters<Query>[0], options: Cancellable): Awaited<ReturnType<Query>>;
}

/** Runs `rotateKey` of `@x/serf`, which is loaded only now. */
export async function rotateKeyThrough(
  client: KeyClient,
  { assumeKeyring = [], assumeGone = [], ...options }: RotationAssumptions & Cancellable,
  wording?: RotationWording,
): Promise<KeyRotation> {
  const { rotateKey } = await import("./rpc-key-rotation.ts");
  const cluster: KeyCluster = {
    members: () => client.members(options),
    missingMembers: async () => (await client.readiness(options))?.missingMembers ?? [],
    query: async (query) => client.query(query, options),
    run: (call, key) =>
      call === "list" ? client.listKeys(options) : client[`${call}Key`](key, options),
  };
  return rotateKey(cluster, { assumeKeyring, assumeGone }, wording);
}
