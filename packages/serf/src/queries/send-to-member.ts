/** Sends a query or response to one member, over UDP if it fits and otherwise over TCP. */
import { SwimError, type Recipient, type StreamFailure } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";

/**
 * The size of the type byte that SWIM puts before a user message that is sent alone in a datagram.
 */
const USER_TYPE_BYTES = 1;

/** Options of `sendToMember`. */
export interface SendOptions {
  /** `stream` forces TCP even if the message fits in a datagram. */
  readonly path: "any" | "stream";
  readonly nowMs: number;
  /**
   * Checked before a queued message is written to its TCP connection. If it returns false, the
   * message is dropped.
   */
  readonly isWanted?: (() => boolean) | undefined;
  /** Called when the recipient has read a message from its TCP connection, or sending has failed. */
  readonly onRead?: (() => void) | undefined;
  /** Called with the error message if sending is known to have failed. */
  readonly failed: (reason: string) => void;
}

/**
 * Returns whether a message fits in a datagram. The check is slightly too strict:
 * `payloadBytesLimit` reserves two bytes for a length prefix, which a message that is sent alone
 * does not need.
 */
export function fitsDatagram({ queues }: SerfContext, message: Uint8Array): boolean {
  return message.length + USER_TYPE_BYTES <= queues.payloadBytesLimit;
}

/**
 * Sends a message. SWIM errors are passed to `failed` instead of being thrown, because the address
 * may come from an untrusted message.
 */
export function sendToMember(
  context: SerfContext,
  recipient: Recipient,
  message: Uint8Array,
  { path, nowMs, failed, isWanted, onRead }: SendOptions,
): void {
  try {
    if (path === "any" && fitsDatagram(context, message)) {
      context.swim.sendBestEffort(recipient, message, nowMs);
      return;
    }
    const settled = ({ failure }: { readonly failure?: StreamFailure }): void => {
      if (failure !== undefined) failed(failure.message);
      onRead?.();
    };
    if (onRead !== undefined) context.swim.sendUntilRead(recipient, message, nowMs, settled);
    else context.swim.sendReliable(recipient, message, nowMs, settled, isWanted);
  } catch (error) {
    if (!(error instanceof SwimError)) throw error;
    failed(error.message);
    onRead?.();
  }
}
