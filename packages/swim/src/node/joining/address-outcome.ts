/** Says for each address of a join what became of it, in words that tell an operator what to check. */
import type { Endpoint } from "../../endpoint.ts";
import type { JoinFailure, JoinOutcome, JoinTarget } from "../../exchange/join.ts";
import type { WireErrorCode } from "../../wire/index.ts";
import { addressKey } from "../../exchange/address-key.ts";

/** The possible results of contacting a seed address. */
export type AddressOutcomeKind =
  /** Another member answered. */
  | "joined"
  /** This member itself answered. */
  | "only-itself"
  /** The seed did not resolve to any address. */
  | "unresolved"
  /** No answer in time, or no route. */
  | "unanswered"
  /** The host is reachable, but nothing is listening on the port. */
  | "refused"
  /** One side could not decrypt the other, or only one side encrypts. */
  | "wrong-key"
  /** The peer closed the connection without responding, as happens when labels differ. */
  | "other-label"
  /** Any other failure. See `message` for the reason. */
  | "failed";

const KEY_ERROR_CODES: ReadonlySet<WireErrorCode | undefined> = new Set([
  "undecryptable",
  "bad-padding",
  "not-encrypted",
  "no-key",
] as const);

/** The result of contacting one address. */
export interface AddressOutcome {
  /** The seed as the caller specified it. A host name may have several outcomes. */
  readonly text: string;
  /** `ip:port`; empty if `unresolved`. */
  readonly address: string;
  readonly kind: AddressOutcomeKind;
  /** The failure reason, or an empty string. It may contain text sent by the peer. */
  readonly message: string;
}

/** The member that has joined, after the join. */
export interface JoiningMember {
  readonly endpoint: Endpoint;
  /** Whether it knows another live member. If not, whatever answered was the member itself. */
  readonly hasCompany: boolean;
}

/** The outcome of each target that a join has contacted, in the given order. */
export function addressOutcomes(
  targets: readonly JoinTarget[],
  { failures, skipped }: JoinOutcome,
  self: JoiningMember,
): AddressOutcome[] {
  const failureOf = new Map(failures.map((failure) => [failure.target, failure]));
  const uncontacted = new Set(skipped);
  const contacted = targets.filter((target) => !uncontacted.has(target));
  return contacted.map((target) => {
    const place = { text: target.text, address: addressKey(target.endpoint) };
    const failure = failureOf.get(target);
    if (failure !== undefined) return { ...place, kind: kindOf(failure), message: failure.message };
    const isSelf = !self.hasCompany || place.address === addressKey(self.endpoint);
    return { ...place, kind: isSelf ? "only-itself" : "joined", message: "" };
  });
}

/** The outcome of a text that led to no address. */
export function unresolvedOutcome(text: string, message: string): AddressOutcome {
  return { text, address: "", kind: "unresolved", message };
}

function kindOf({ code, wireCode }: JoinFailure): AddressOutcomeKind {
  if (code === "refused") return "refused";
  if (code === "timed-out" || code === "unreachable") return "unanswered";
  // Closing a connection with unread bytes resets it.
  if (code === "closed" || code === "reset") return "other-label";
  return KEY_ERROR_CODES.has(wireCode) ? "wrong-key" : "failed";
}
