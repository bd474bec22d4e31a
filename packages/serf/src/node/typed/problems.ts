/** Tells a program about payloads that it did not get, or could not answer. Nothing of this is thrown. */
import { messageOf } from "@x/swim/internal";

/** What has gone wrong with an event or a query. */
export interface PayloadProblem {
  /**
   * - `undecodable`: the payload is no MessagePack, or `parse` has refused it. It is skipped.
   * - `unanswered`: the function that answers has thrown, its answer is too large or too late, or too
   *   many queries wait for it.
   * - `overflow`: events of this or other names are missing: this reader was too slow, or they have not
   *   reached this member. What depends on every event must be loaded again.
   */
  readonly kind: "undecodable" | "unanswered" | "overflow";
  /** Of the event or query. */
  readonly name: string;
  readonly message: string;
  /** The member that has asked or answered. Events do not name their sender. */
  readonly from?: string;
  readonly cause?: unknown;
}

/** Options of every call that receives. */
export interface ProblemOptions {
  /** Default: a process warning for the first problem of each kind and name. */
  readonly onProblem?: (problem: PayloadProblem) => void;
}

/** @returns the default of `onProblem` for one name. Other members cannot flood the log through it. */
export function problemWarner(): (problem: PayloadProblem) => void {
  const warned = new Set<string>();
  return ({ kind, name, message }) => {
    if (warned.has(kind)) return;
    warned.add(kind);
    process.emitWarning(`${JSON.stringify(name)}: ${kind}: ${JSON.stringify(message)}`, {
      code: "PAYLOAD_PROBLEM",
      detail: "Pass `onProblem` to be notified of every such problem.",
    });
  };
}

/** The problem for something that was thrown. */
export function problemOf(
  kind: PayloadProblem["kind"],
  about: Pick<PayloadProblem, "name" | "from">,
  cause: unknown,
): PayloadProblem {
  return { kind, ...about, message: messageOf(cause), cause };
}
