/**
 * A member as Serf sees it: with tags, and with a status that distinguishes a leave from a failure.
 *
 * Source: Serf specification §5.
 */
import type { Endpoint, ProtocolVersions } from "@x/swim";

/**
 * Whether a member is alive, has left or has failed.
 *
 * `leaving`: it has announced its leave. `left`: it left by itself or by a force-leave. `failed`:
 * it no longer answers. `none`: it is not in the table yet.
 */
export type MemberStatus = "none" | "alive" | "leaving" | "left" | "failed";

/** Key and value pairs that a member announces about itself: at most 512 bytes encoded. */
export type Tags = Readonly<Record<string, string>>;

/** An immutable snapshot of a member. A change creates a new object. */
export interface Member {
  readonly name: string;
  readonly endpoint: Endpoint;
  /** The raw advertised IP address (4 or 16 bytes), as returned to HashiCorp Serf RPC clients. */
  readonly addressBytes: Uint8Array;
  readonly tags: Tags;
  readonly status: MemberStatus;
  /** `protocol*` are SWIM's versions, `delegate*` Serf's. */
  readonly versions: ProtocolVersions;
}
