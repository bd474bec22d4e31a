/** Tells a member whether its drain is shown here, for an agent that cannot say so itself. */
import {
  confirmResponse,
  type ConfirmingReader,
  type ConnectionWatchdog,
} from "@x/agent/readers/internal";
import { RpcError, type RpcEvent } from "@x/agent/rpc-client";

/** Does nothing for any other event. An agent that answers this query itself does not pass it on. */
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
    // Another gateway of this agent was faster, or the token may not answer. The member asks again.
    if (!(error instanceof RpcError)) throw error;
  }
}
