/**
 * `@x/serf/internal`: parts of the core, for this project's packages. This API is unstable.
 *
 * @packageDocumentation
 */
export { eventBytes } from "./core/event-bytes.ts";
export { Base64Error, decodeBase64, encodeBase64 } from "./keys/base64.ts";
export { DIRECT_MEMBER_LIMIT } from "./queries/direct-query.ts";
export { Re2Error } from "./queries/re2-expression.ts";
export { pointsToLocalMachine } from "./joining/self-address-check.ts";
export { answerBytes, respondWithin } from "./services/response-size-limit.ts";
export { encodeSerfMessage } from "./wire/message-codec.ts";
export { misleadingAddressText } from "./report-text.ts";
export { isSwimReport } from "./serf-report.ts";
