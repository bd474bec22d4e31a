/** Parses event handlers: which script runs for which events. Source: agent specification §6. */
import { type EventFilter, isValidFilter, parseEventFilters } from "../formats/event-filter.ts";

/** A filter and the script to run when it matches. */
export interface HandlerSpec {
  readonly filter: EventFilter;
  readonly script: string;
}

/** An invalid event handler specification. The message is suitable for showing to the operator. */
export class InvalidHandlerError extends Error {
  override readonly name = "InvalidHandlerError";
}

/**
 * Splits `[FILTERS=]SCRIPT` at the first `=`, and returns one handler for each filter item.
 *
 * @throws {InvalidHandlerError} `Invalid event script: Event 'foo' invoking 'bar'`.
 *
 * @example
 * parseHandlerSpec("user:deploy=./deploy.sh"); // => [{ filter: { event: "user", name: "deploy" }, script: "./deploy.sh" }]
 */
export function parseHandlerSpec(text: string): readonly HandlerSpec[] {
  const equals = text.indexOf("=");
  const filters = equals < 0 ? "" : text.slice(0, equals);
  const script = equals < 0 ? text : text.slice(equals + 1);
  return parseEventFilters(filters).map((filter) => {
    if (!isValidFilter(filter)) {
      const event = filter.name === "" ? filter.event : `${filter.event}:${filter.name}`;
      throw new InvalidHandlerError(`Invalid event script: Event '${event}' invoking '${script}'`);
    }
    return { filter, script };
  });
}
