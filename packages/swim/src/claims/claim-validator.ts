/**
 * Refuses invalid claims before they reach the member table.
 *
 * A claim is invalid if no correct member sends it, or if the operator's options forbid it.
 *
 * Source: behaviour specification §3.1 (versions), §13 (networks), §19.1, §19.9 to §19.12.
 */
import type { CoreContext } from "../core-context.ts";
import { NetworkList } from "../cidr-allowlist.ts";
import { MAX_INCARNATION } from "./incarnation.ts";
import type { SwimOptions } from "../swim-options.ts";
import type { ClaimRefusal } from "../swim-report.ts";
import { hasControlCharacter, META_LIMIT_BYTES } from "../member-limits.ts";
import type { AliveMessage } from "../wire/index.ts";
import { isMemberAddress } from "../wire/ip.ts";
import { encodeName } from "../wire/utf8.ts";

const VERSION_COUNT = 6;

export interface Refusal {
  readonly reason: ClaimRefusal;
  readonly message: string;
}

/** Checks claims against the rules and the options. Each `refuse…` method returns why not, if so. */
export class ClaimValidator {
  readonly #networks: NetworkList;
  readonly #nameBytesLimit: number;
  readonly #incarnationJumpLimit: number;
  readonly #refuseControlCharacters: boolean;

  constructor(
    options: Pick<
      SwimOptions,
      "allowedNetworks" | "nameBytesLimit" | "incarnationJumpLimit" | "refuseControlCharacters"
    >,
  ) {
    this.#networks = new NetworkList(options.allowedNetworks);
    this.#nameBytesLimit = options.nameBytesLimit;
    this.#incarnationJumpLimit = options.incarnationJumpLimit;
    this.#refuseControlCharacters = options.refuseControlCharacters;
  }

  allowsAddress(address: Uint8Array): boolean {
    return this.#networks.allows(address);
  }

  /**
   * Checks the parts of an alive claim that do not depend on what we know about the member.
   *
   * Deviation: the reference accepts incarnation 0, any name, any address and any length of metadata. But
   * nobody can declare a member with incarnation 0 dead, and a member whose name is too long for a packet
   * stays a suspect for ever.
   */
  validateAlive(claim: AliveMessage): Refusal | undefined {
    if (claim.incarnation === 0) {
      return { reason: "incarnation-zero", message: "incarnation 0 is invalid" };
    }
    if (claim.incarnation === MAX_INCARNATION) {
      return { reason: "incarnation-jump", message: "the incarnation is too high to be refuted" };
    }
    return (
      this.#validateName(claim.node) ??
      validateVersions(claim.versions) ??
      validateAddress(claim) ??
      (claim.meta.length > META_LIMIT_BYTES
        ? {
            reason: "meta-too-large",
            message: `metadata of ${claim.meta.length} bytes exceeds the limit`,
          }
        : undefined)
    );
  }

  /**
   * Checks the parts of an alive claim that depend on whether we know the name.
   *
   * @param known - the row of the member, if it has one.
   */
  validateAgainstTable(
    { options, table }: CoreContext,
    known: number | undefined,
    claim: AliveMessage,
  ): Refusal | undefined {
    if (known !== undefined) {
      const record = table.record(known);
      const hasMoved = record.port !== claim.port || !record.hasAddress(claim.address);
      return hasMoved ? this.validateNetwork(claim.address) : undefined;
    }
    if (!hasAllVersions(claim.versions)) {
      return {
        reason: "missing-versions",
        message: "protocol versions are missing for an unknown member",
      };
    }
    if (table.size >= options.memberLimit) {
      return { reason: "table-full", message: `the member table is full (${table.size} records)` };
    }
    return this.validateNetwork(claim.address);
  }

  /** Checks the address of a new member, or the new address of a known one. */
  validateNetwork(address: Uint8Array): Refusal | undefined {
    if (this.#networks.allows(address)) return undefined;
    return {
      reason: "network-not-allowed",
      message: "the address is outside the allowed networks",
    };
  }

  /**
   * Checks the incarnation of an accusation.
   *
   * A member raises its incarnation by one per refutation. An accusation with a much higher incarnation
   * than we know is therefore an attack or damaged. Alive claims have no such limit, because a member must
   * be able to refute any accusation.
   *
   * Deviation: the reference accepts any incarnation.
   */
  validateAccusation(incarnation: number, known: number): Refusal | undefined {
    if (incarnation !== MAX_INCARNATION && incarnation - known <= this.#incarnationJumpLimit) {
      return undefined;
    }
    return {
      reason: "incarnation-jump",
      message: `implausible incarnation jump from ${known} to ${incarnation}`,
    };
  }

  #validateName(name: string): Refusal | undefined {
    // A UTF-16 unit takes one to three bytes. So only names near the limit must be encoded to count them.
    const tooLong =
      name.length > this.#nameBytesLimit ||
      (name.length * 3 > this.#nameBytesLimit && encodeName(name).length > this.#nameBytesLimit);
    const hasForbiddenCharacter = this.#refuseControlCharacters && hasControlCharacter(name);
    if (name !== "" && !tooLong && !hasForbiddenCharacter) return undefined;
    return {
      reason: "invalid-name",
      message: hasForbiddenCharacter
        ? "the name has control characters"
        : "the name is empty or too long",
    };
  }
}

/** Incomplete versions are checked later: a new member needs all six, a known one keeps its old ones. */
function validateVersions(versions: Uint8Array): Refusal | undefined {
  const [least = 0, greatest = 0] = versions;
  if (versions.length < 3 || (least > 0 && greatest > 0 && least <= greatest)) return undefined;
  return {
    reason: "invalid-versions",
    message: `invalid protocol version range ${least} to ${greatest}`,
  };
}

/** @returns whether all six versions are there. */
export function hasAllVersions(versions: Uint8Array): boolean {
  return versions.length >= VERSION_COUNT;
}

function validateAddress(claim: AliveMessage): Refusal | undefined {
  const { address } = claim;
  if ((address.length === 4 || address.length === 16) && isMemberAddress(address)) return undefined;
  return { reason: "invalid-address", message: "the address is not a valid member address" };
}
