/**
 * Defaults and descriptions for options whose declarations have none, mostly those of inline types.
 * They are looked up by name, and a docstring takes precedence.
 */
export const UNDOCUMENTED: Readonly<Record<string, readonly [usual: string, description: string]>> =
  {
    ack: ["`false`", ""],
    advertise: ["derived from `bind`", ""],
    bufferLimit: [
      "the member's `eventBufferLimit`",
      "The maximum number of events buffered for this consumer.",
    ],
    coalesce: ["`false`", "Allow receivers to deliver only the newest event with this name."],
    fetchesDocuments: ["`false`", "Whether the caller fetches service documents."],
    ignoreOldEvents: ["", "Do not deliver user events that were sent before the join."],
    isPolled: ["`false`", "Whether the caller, instead of the member, retries unreachable seeds."],
    limits: ["", "Overrides for the default limits."],
    listen: ["", "The address to listen on."],
    log: ["standard error", "Where the agent writes its log."],
    makesTries: [
      "`false`",
      "Whether the caller tests connections to the instances of failed members.",
    ],
    mayEndDrain: ["`false`", "Do not warn if the new tags end a drain."],
    name: ["", "The name of the member."],
    onWarning: ["", "Receives any warnings that the call produces."],
    parse: ["", "Validates each received value."],
    parseAnswer: ["", "Validates each received response."],
    parseQuestion: ["", "Validates each received request."],
    prune: ["`false`", "Remove the member from the member list completely."],
    relayFactor: ["`0`", "The number of extra copies of each response that other members relay."],
    replay: ["`false`", "Deliver recent user events that were sent before the join."],
    servicesToken: ["", "A restricted token for clients that register and drain services."],
    signal: ["", "Cancels the call."],
    timeoutMs: ["", "How long to wait for the broadcast to finish retransmitting."],
    weight: ["`1`", "The load-balancing weight of the instance."],
    withinMs: ["`600000`", "The timeout, in virtual time."],
  };
