/** Responds to drain confirmation queries on behalf of an agent that does not support them. */
import {
  confirmResponse,
  type ConfirmingReader,
  type ConnectionWatchdog,
} from "@x/agent/readers/internal";
import { RpcError, type RpcEvent } from "@x/agent/rpc-client";

/** Ignores all other events. Agents that handle this query themselves never forward it. */
export async function confirmDrain(
  event: RpcEvent,
  connection: ConnectionWatchdog,
  reader: ConfirmingReader,
): Promise<void> {
  if (event.kind !== "query") return;
  const answer = confirmResponse(event, () => reader);
  if (answer === undefined) return;
  try {
    await connection.call((client) => client.respond(event.id, answer));
  } catch (error) {
    // Ignore RPC errors, because the draining member retries. Another gateway may have responded
    // first, or our token may lack the permission.
    if (!(error instanceof RpcError)) throw error;
  }
}
