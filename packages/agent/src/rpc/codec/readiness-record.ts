/** Converts between an agent's `Readiness` and the answer to the command `readiness`. */
import type { AddressOutcomeKind } from "@x/swim/node";
import type { Readiness } from "../../readiness.ts";
import type { ResponseBody } from "./command.ts";

type WireReadiness = ResponseBody<"readiness">;

const OUTCOME_KINDS: readonly AddressOutcomeKind[] = [
  "joined",
  "only-itself",
  "unresolved",
  "unanswered",
  "refused",
  "wrong-key",
  "other-label",
];

/** For the server. */
export function toWireReadiness(readiness: Readiness): WireReadiness {
  return {
    Ready: readiness.isReady,
    Reason: readiness.reason,
    ToldWhereToJoin: readiness.isToldWhereToJoin,
    MetOthers: readiness.hasMetOthers,
    InDoubt: readiness.isInDoubt,
    JoinAddresses: readiness.joinAddresses.map(({ text, address, kind, message }) => {
      return { Text: text, Addr: address, Outcome: kind, Message: message };
    }),
    MissingMembers: readiness.missingMembers.map(({ name, address }) => {
      return { Name: name, Addr: address };
    }),
    Suspects: readiness.suspects,
  };
}

/** For the client. An outcome that it does not know becomes `failed`. */
export function toReadiness(body: WireReadiness): Readiness {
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
