/**
 * Creates the description that this member announces, and `Member` objects from received claims.
 *
 * Source: behaviour specification §12, §17.
 */
import { MemberRecord, type MemberDescription } from "./member-record.ts";
import type { Member, MemberState } from "../member.ts";
import type { SwimOptions } from "../swim-options.ts";
import type { AliveMessage } from "../wire/index.ts";
import { addressBytes, canonicalAddress } from "../wire/ip.ts";

/** Protocols this implementation understands. Source: behaviour specification §12. */
export const PROTOCOL_MIN = 1;
export const PROTOCOL_MAX = 5;

/** The bytes of its address that this member begins with. */
function initialLocalAddress({ advertiseEndpoint, mappedAddress }: SwimOptions): Uint8Array {
  const bytes = canonicalAddress(addressBytes(advertiseEndpoint.address));
  const isMapped = mappedAddress === true && bytes.length === 4;
  return isMapped ? addressBytes(`::ffff:${bytes.join(".")}`) : bytes;
}

/** What this member announces about itself. */
export function describeSelf(
  options: SwimOptions,
  meta: Uint8Array,
  address: Uint8Array = initialLocalAddress(options),
): MemberDescription {
  const { advertiseEndpoint, protocolVersion } = options;
  return {
    address,
    port: advertiseEndpoint.port,
    meta,
    versions: Uint8Array.of(
      PROTOCOL_MIN,
      PROTOCOL_MAX,
      protocolVersion,
      options.delegateProtocolMin,
      options.delegateProtocolMax,
      options.delegateProtocolVersion,
    ),
  };
}

/** The member that a claim describes, whether or not the claim is accepted. */
export function claimedMember(
  claim: MemberDescription & Pick<AliveMessage, "incarnation" | "node">,
  state: MemberState = "alive",
): Member {
  // This record is in no pool, so it needs no number.
  const record = new MemberRecord({ name: claim.node, number: -1, hash: 0 }, claim);
  return record.member(claim.incarnation, state);
}
