/**
 * Typed events and queries, whose payloads are plain JavaScript values instead of bytes. Declare
 * the name and type once with `defineEvent` or `defineQuery`, and use that definition to send,
 * receive and respond.
 *
 * To read the source, start with `typed-event.ts` and `typed-query.ts`, then `payload-codec.ts`.
 *
 * @packageDocumentation
 */
export { SerfError } from "../../errors.ts";
export type { AskingSerf, AskMemberOptions } from "./ask-member.ts";
export type { Parse } from "./payload-codec.ts";
export type { PayloadProblem, ProblemOptions } from "./payload-problems.ts";
export type { ReceiveOptions } from "./typed-subscription.ts";
export { defineEvent, type ReceivedEvent, type TypedEvent } from "./typed-event.ts";
export {
  type TypedQuery,
  defineQuery,
  type TypedAnswer,
  type TypedAnswers,
} from "./typed-query.ts";
