/**
 * Everything that a core can ask its driver to do.
 *
 * Read next: `protocol-core.ts`, for the calls in the other direction.
 */
import type { Endpoint, StreamId } from "../endpoint.ts";

/** What a core asks its driver to do. */
export type Directive<Event, Report> =
  /** Send one UDP packet. The bytes are never changed afterwards. */
  | {
      readonly kind: "send-datagram";
      readonly target: Endpoint;
      readonly bytes: Uint8Array;
      /**
       * One of the extra copies that make news faster. If it cannot be sent, the driver need not say so: pings
       * and rounds go to the same members, and their failures are reported.
       */
      readonly isCopy?: true;
    }
  /** Open a TCP connection. The event `opened` or `failed` follows, after `timeoutMs` at the latest. */
  | {
      readonly kind: "open-stream";
      readonly streamId: StreamId;
      readonly target: Endpoint;
      readonly timeoutMs: number;
    }
  | { readonly kind: "write-stream"; readonly streamId: StreamId; readonly bytes: Uint8Array }
  /** Send all written bytes, then close the connection. No event follows. */
  | { readonly kind: "close-stream"; readonly streamId: StreamId }
  /** Close the connection at once, even if some bytes are not sent yet. No event follows. */
  | { readonly kind: "reset-stream"; readonly streamId: StreamId }
  /** Give an event to the user. */
  | { readonly kind: "emit"; readonly event: Event }
  /** Give a fact to the operator, for the log and the counters. */
  | { readonly kind: "report"; readonly report: Report };
