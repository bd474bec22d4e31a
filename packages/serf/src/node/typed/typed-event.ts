/** Typed user events, whose payloads are encoded and decoded automatically. */
import { argumentKinds, checkArgument, checkOptions } from "../../core/arguments.ts";
import type { UserEvent } from "../../serf-event.ts";
import { rejectNodeArgument } from "../unwrap-member.ts";
import type { RunningSerf } from "../running-serf.ts";
import { encodeValue, type Parse } from "./payload-codec.ts";
import { problemWarner } from "./payload-problems.ts";
import { subscribeTyped, type ReceiveOptions } from "./typed-subscription.ts";

/** A decoded value and the event that carried it. */
export interface ReceivedEvent<Value> {
  readonly value: Value;
  readonly event: UserEvent;
}

/**
 * A typed user event, as returned by `defineEvent`. It is not tied to a member, so each method
 * takes the member to use.
 */
export interface TypedEvent<Value> {
  readonly name: string;
  /**
   * Broadcasts a value.
   * @throws the errors of `userEvent`, or a `TypeError` if the value is not plain data.
   */
  send(
    serf: Pick<RunningSerf, "userEvent">,
    value: Value,
    options?: {
      /** Allow receivers to deliver only the newest event with this name. Default `false`. */
      coalesce?: boolean | undefined;
    },
  ): void;
  /**
   * Subscribes to the events with this name and yields their decoded values, until the member is
   * closed. Events that this member sends are included.
   */
  receive(
    serf: Pick<RunningSerf, "events">,
    options?: ReceiveOptions,
  ): AsyncIterable<ReceivedEvent<Value>> & Disposable;
}

/**
 * Declares a user event with a name and a payload type.
 *
 * @example
 * const deploy = defineEvent<{ version: string }>("deploy");
 * deploy.send(serf, { version: "1.4.2" });
 * for await (const { value } of deploy.receive(serf)) console.log(value.version);
 */
export function defineEvent<Value>(
  name: string,
  options: {
    /** Validates each received value. If omitted, values are not checked at runtime. */
    readonly parse?: Parse<Value> | undefined;
  } = {},
): TypedEvent<Value> {
  checkArgument("event name", name, argumentKinds.text);
  checkOptions("defineEvent", options, { parse: argumentKinds.callback });
  const declared = { kind: "user", name, parse: options.parse, warn: problemWarner() } as const;
  return {
    name,
    send(serf, value, sendOptions) {
      rejectNodeArgument(serf);
      serf.userEvent(name, encodeValue(value), sendOptions);
    },
    receive: (serf, receiveOptions = {}) =>
      subscribeTyped<UserEvent, Value>(serf, declared, receiveOptions),
  };
}
