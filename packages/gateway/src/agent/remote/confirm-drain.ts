/** Responds to drain confirmation queries on behalf of an agent that does not support them. */
import {
  type ConfirmingConsumer,
  confirmResponse,
  type ConnectionWatchdog,
} from "@x/agent/internal";
import { RpcError, type RpcEvent } from "@x/agent/rpc-client";

/**
 * Responds to a `serf.confirm` query, with which a draining member asks whether consumers have seen
 * its drain. All other events are ignored. If the agent supports this query itself, the query never
 * reaches the gateway.
 */
export async function confirmDrain(
  event: RpcEvent,
  connection: ConnectionWatchdog,
  reader: ConfirmingConsumer,
): Promise<void> {
  if (event.kind !== "query") return;
  const response = confirmResponse(event, () => reader);
  if (response === undefined) return;
  try {
    await connection.call((client) => client.respond(event.id, response));
  } catch (error) {
    // The agent may reject the response, for example because another gateway responded first or our
    // token lacks the permission. RPC errors are safe to ignore, because the draining member
    // repeats its query.
    if (!(error instanceof RpcError)) throw error;
  }
}
