/** Implements `serf drain -keep-other`. */
import type { RpcClient } from "@x/agent/rpc-client";
import { type DrainTarget, ServiceError } from "@x/services";
import { DEFAULT_DRAIN_REASON, describeTarget, quoteIfNeeded } from "@x/services/internal";
import { escapeControls } from "@x/support";
import { booleanFlag, type Invocation, textFlag } from "../command.ts";
import { HangTimeout } from "../connection/agent-watch.ts";
import { findDrain } from "./local-drain.ts";

/** Whether -keep-other forbids changing the target's drain. If so, prints the drain's reason. */
export async function keepsOtherDrain(
  client: RpcClient,
  target: DrainTarget,
  { terminal, flags }: Invocation,
): Promise<boolean> {
  if (!booleanFlag(flags, "keep-other")) return false;
  using _ = new HangTimeout(client);
  const list = await client.services.list().catch((error: unknown) => {
    if (!(error instanceof ServiceError && error.code === "unsupported")) throw error;
    const text = "-keep-other is not supported by this agent, which may be HashiCorp Serf";
    throw new Error(text, { cause: error });
  });
  const ownReason = textFlag(flags, "reason") || DEFAULT_DRAIN_REASON;
  const reason = findDrain(list, target)?.reason ?? ownReason;
  if (reason === ownReason) return false;
  const text = `Keeping the drain of ${describeTarget(target)}, whose reason is ${quoteIfNeeded(reason)}`;
  terminal.writeOut(`${escapeControls(text)}\n`);
  return true;
}
