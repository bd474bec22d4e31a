/** The error messages of protected mode (`inbound/protected-mode.ts`). */

/** What lets a member use public addresses. */
export const CURES =
  "enable encryption or, behind a firewall, set encrypt_verify_incoming (in a library, verifyIncoming) to false";

/** Why a member has rejected a peer. The doctor searches logs and errors for it. @internal */
export const PUBLIC_SOURCE_CAUSE =
  "the receiving member has no encryption key, so it rejects public addresses";

/** The error for the log and for the rejected peer. */
export const PUBLIC_SOURCE_ERROR: string = `${PUBLIC_SOURCE_CAUSE}: connect from a private address, or on that member ${CURES}`;

/** The error for a join to a seed whose packets this member rejects. */
export const PUBLIC_SEED_ERROR: string = `the seed sends from a public address, which this member rejects because it has no encryption key: join a private address, or ${CURES}`;
