/** A user event whose payload is a value. */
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

/** The name and type of an event. It can be used with any member. */
export interface TypedEvent<Value> {
  readonly name: string;
  /** @throws as `userEvent`; and for a value that is not plain data. */
  send(serf: Pick<RunningSerf, "userEvent">, value: Value, options?: { coalesce?: boolean }): void;
  /**
   * Yields subsequent events with this name, including those sent locally, until the member is
   * closed.
   */
  receive(
    serf: Pick<RunningSerf, "events">,
    options?: ReceiveOptions,
  ): AsyncIterable<ReceivedEvent<Value>>;
}

/**
 * Declares an event.
 *
 * @param options.parse - checks received values. Without it, the senders are trusted to keep to the type.
 *
 * @example
 * const deploy = defineEvent<{ version: string }>("deploy");
 * deploy.send(serf, { version: "1.4.2" });
 * for await (const { value } of deploy.receive(serf)) console.log(value.version);
 */
export function defineEvent<Value>(
  name: string,
  options: { readonly parse?: Parse<Value> } = {},
): TypedEvent<Value> {
  checkArgument("event name", name, argumentKinds.text);
  checkOptions("defineEvent", options, { parse: argumentKinds.callback });
  const declared = { kind: "user", name, parse: options.parse, warn: problemWarner() } as const;
  return {
    name,
    send(serf, value, sending) {
      rejectNodeArgument(serf);
      serf.userEvent(name, encodeValue(value), sending);
    },
    receive: (serf, reading = {}) => subscribeTyped<UserEvent, Value>(serf, declared, reading),
  };
}
