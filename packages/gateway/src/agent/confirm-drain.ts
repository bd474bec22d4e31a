/** Responds to drain confirmation queries on behalf of an agent that does not support them. */
import {
  confirmResponse,
  type ConfirmingReader,
  type ConnectionWatchdog,
} from "@x/agent/readers/internal";
import { RpcError, type RpcEvent } from "@x/agent/rpc-client";

/**
 * Responds if the event is a draining member's query that asks consumers to confirm the drain. All
 * other events are ignored. An agent that responds to this query itself never forwards it to the
 * gateway.
 */
export async function confirmDrain(
  event: RpcEvent,
  connection: ConnectionWatchdog,
  reader: ConfirmingReader,
): Promise<void> {
  if (event.kind !== "query") return;
  const response = confirmResponse(event, () => reader);
  if (response === undefined) return;
  try {
    await connection.call((client) => client.respond(event.id, response));
  } catch (error) {
    // Ignore RPC errors, because the draining member retries. Another gateway may have responded
    // first, or our token may lack the permission.
    if (!(error instanceof RpcError)) throw error;
  }
}
