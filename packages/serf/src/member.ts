/**
 * A member as Serf sees it: with tags, and with a status that distinguishes a leave from a failure.
 *
 * Source: Serf specification §5.
 */
import type { Endpoint, ProtocolVersions } from "@x/swim";

/**
 * A member's status in the member list.
 *
 * - `alive`: the member is part of the cluster.
 * - `leaving`: the member has announced that it is leaving.
 * - `left`: the member left gracefully, or was removed by a force-leave.
 * - `failed`: the member stopped responding.
 * - `none`: the member has not been added to the member list yet.
 */
export type MemberStatus = "none" | "alive" | "leaving" | "left" | "failed";

/** The key/value pairs that a member advertises about itself, up to 512 bytes when encoded. */
export type Tags = Readonly<Record<string, string>>;

/** An immutable snapshot of a member. A change creates a new object. */
export interface Member {
  readonly name: string;
  readonly endpoint: Endpoint;
  /** The raw advertised IP address (4 or 16 bytes), as returned to HashiCorp Serf RPC clients. */
  readonly addressBytes: Uint8Array;
  readonly tags: Tags;
  readonly status: MemberStatus;
  /**
   * The protocol versions that the member supports and uses. The `protocol*` fields describe the
   * SWIM protocol, and the `delegate*` fields describe the Serf protocol.
   */
  readonly versions: ProtocolVersions;
}
