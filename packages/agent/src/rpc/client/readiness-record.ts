/** Converts the response to the `readiness` command into a `Readiness`. */
import type { AddressOutcomeKind } from "@x/swim/node";
import type { Readiness } from "../../readiness.ts";
import type { ResponseBody } from "../commands/command.ts";

const OUTCOME_KINDS: readonly AddressOutcomeKind[] = [
  "joined",
  "only-itself",
  "unresolved",
  "unanswered",
  "refused",
  "wrong-key",
  "other-label",
];

/**
 * Converts a `readiness` response. A join outcome that this client does not recognise becomes
 * `failed`.
 */
export function toReadiness(body: ResponseBody<"readiness">): Readiness {
  return {
    isReady: body.Ready,
    reason: body.Reason,
    isToldWhereToJoin: body.ToldWhereToJoin,
    hasMetOthers: body.MetOthers,
    isInDoubt: body.InDoubt,
    joinAddresses: body.JoinAddresses.map(({ Text, Addr, Outcome, Message }) => {
      const kind = OUTCOME_KINDS.find((known) => known === Outcome) ?? "failed";
      return { text: Text, address: Addr, kind, message: Message };
    }),
    missingMembers: body.MissingMembers.map(({ Name, Addr }) => ({ name: Name, address: Addr })),
    suspects: body.Suspects,
  };
}
