/**
 * Keeps key queries away from a member that has a key but still uses unencrypted messages, as
 * during an encryption rollout. Such a member cannot tell whether the sender has the key.
 *
 * Besides rejecting the query (`key-responder.ts`), the member must not gossip or relay it. It
 * would encrypt the query, and members that have completed the rollout would then obey it. Nor may
 * the member send its own key queries, whose keys could travel in plain text.
 *
 * Deviation: HashiCorp Serf handles key queries whether or not they were encrypted.
 */
import type { SerfContext } from "../serf-context.ts";

const KEY_QUERY = /^_serf_(?:(?:install|use|remove)-key|list-keys)$/;

/** The error for a key query that `isBarredKeyQuery` rejects. */
export const BARRED_KEY_QUERY =
  "Keys cannot be listed or changed while unencrypted messages are accepted or sent: complete the encryption rollout first";

/** Whether this member must not obey, forward or send the query. */
export function isBarredKeyQuery(context: SerfContext, name: string): boolean {
  const { verifyIncoming, verifyOutgoing } = context.options.swim;
  return (
    !(verifyIncoming && verifyOutgoing) &&
    context.swim.keyring?.isEmpty === false &&
    KEY_QUERY.test(name)
  );
}
