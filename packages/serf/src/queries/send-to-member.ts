/** Sends a query or an answer to one member: in a datagram if it fits, and otherwise over TCP. */
import { SwimError, type Recipient } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";

/** The type byte of a user message that is sent alone in a datagram. */
const USER_TYPE_BYTES = 1;

/** How to send. */
export interface SendOptions {
  /** `stream`: over TCP even if it is short. */
  readonly path: "any" | "stream";
  readonly nowMs: number;
  /** A message that waits for its connection is dropped if this says no. */
  readonly isWanted?: (() => boolean) | undefined;
  /** Receives the reason if the message is known not to have left. */
  readonly failed: (reason: string) => void;
}

/** A single message needs two bytes less than a part of a compound, so this is safe. */
export function fitsDatagram({ queues }: SerfContext, message: Uint8Array): boolean {
  return message.length + USER_TYPE_BYTES <= queues.payloadBytesLimit;
}

/** Never throws: the address may come from a foreign message, and SWIM may refuse it. */
export function sendToMember(
  context: SerfContext,
  recipient: Recipient,
  message: Uint8Array,
  { path, nowMs, failed, isWanted }: SendOptions,
): void {
  try {
    if (path === "any" && fitsDatagram(context, message)) {
      context.swim.sendBestEffort(recipient, message, nowMs);
      return;
    }
    context.swim.sendReliable(
      recipient,
      message,
      nowMs,
      ({ failure }) => {
        if (failure !== undefined) failed(failure.message);
      },
      isWanted,
    );
  } catch (error) {
    if (!(error instanceof SwimError)) throw error;
    failed(error.message);
  }
}
