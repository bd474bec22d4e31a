/** Makes events safe to log with `JSON.stringify`, which would throw on a `bigint` Lamport time. */
import { payloadText } from "@x/swim";
import type { QueryEvent, SerfEvent, UserEvent } from "../serf-event.ts";

/**
 * The property descriptor of the `toJSON` method that is added to events. The method is
 * non-enumerable, so that events can still be spread, cloned and compared as plain data.
 */
const TO_JSON: PropertyDescriptor = {
  value(this: UserEvent | QueryEvent): object {
    return { ...this, lamportTime: String(this.lamportTime), payload: payloadText(this) };
  },
};

/** Adds a `toJSON` method that serialises the Lamport time and the payload as strings. */
export function attachToJson(event: SerfEvent): void {
  if ("lamportTime" in event) Object.defineProperty(event, "toJSON", TO_JSON);
}
