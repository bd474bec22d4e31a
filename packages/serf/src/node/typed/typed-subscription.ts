/** Picks the events or queries of one name from all events of a member, and decodes them. */
import { argumentKinds, checkOptions } from "../../core/arguments.ts";
import type { QueryEvent, UserEvent } from "../../serf-event.ts";
import { overflowMessage } from "../lost-events.ts";
import { rejectNodeArgument } from "../unwrap-member.ts";
import type { Cancellable, RunningSerf } from "../running-serf.ts";
import { decodeValue, type Parse } from "./payload-codec.ts";
import { problemOf, type PayloadProblem, type ProblemOptions } from "./payload-problems.ts";

/** The options of `events`, and `onProblem`. */
export interface ReceiveOptions extends Cancellable, ProblemOptions {
  /**
   * The maximum number of events buffered for this consumer. Default: the member's
   * `eventBufferLimit`.
   */
  readonly bufferLimit?: number;
}

/** The definition created by `defineEvent` or `defineQuery`. */
export interface TypedDefinition<Event, Value> {
  readonly kind: Event extends { readonly kind: infer Kind } ? Kind : never;
  readonly name: string;
  readonly parse: Parse<Value> | undefined;
  /** The default of `onProblem`. */
  readonly warn: (problem: PayloadProblem) => void;
  /** Called, in addition to `onProblem`, for each event that cannot be decoded. */
  readonly onSkipped?: (event: Event, error: unknown) => void;
}

const { callback, number, signal } = argumentKinds;

/** Subscribes immediately, so that events are buffered even before iteration starts. */
export function subscribeTyped<Event extends UserEvent | QueryEvent, Value>(
  serf: Pick<RunningSerf, "events">,
  { kind, name, parse, warn, onSkipped }: TypedDefinition<Event, Value>,
  options: ReceiveOptions,
): AsyncIterable<{ readonly event: Event; readonly value: Value }> {
  rejectNodeArgument(serf);
  checkOptions(JSON.stringify(name), options, { signal, bufferLimit: number, onProblem: callback });
  const { onProblem = warn, ...reading } = options;
  const subscription = { ...reading, isBystander: kind !== "user" };
  const events = serf.events(subscription);
  return (async function* () {
    for await (const event of events) {
      // Only user events can be lost on the network.
      if (event.kind === "overflow" && (kind === "user" || event.reason === undefined)) {
        onProblem({ kind: "overflow", name, message: overflowMessage(event) });
      }
      if (!("name" in event) || event.kind !== kind || event.name !== name) continue;
      let value: Value;
      try {
        value = decodeValue(event.payload, parse);
      } catch (error) {
        const from = event.kind === "query" && { from: event.sourceNode };
        onSkipped?.(event as Event, error);
        onProblem(problemOf("undecodable", { name, ...from }, error));
        continue;
      }
      yield { event: event as Event, value };
    }
  })();
}
