/** Lets `JSON.stringify` print an event, as loggers do. Its Lamport time is a `bigint`, which JSON refuses. */
import { payloadText } from "@x/swim";
import type { QueryEvent, SerfEvent, UserEvent } from "../serf-event.ts";

/** It is not enumerable, so that the event can still be spread, cloned and compared as plain data. */
const TO_JSON: PropertyDescriptor = {
  value(this: UserEvent | QueryEvent): object {
    return { ...this, lamportTime: String(this.lamportTime), payload: payloadText(this) };
  },
};

/** In JSON, the event's Lamport time and its payload are then texts. */
export function attachToJson(event: SerfEvent): void {
  if ("lamportTime" in event) Object.defineProperty(event, "toJSON", TO_JSON);
}
