/** Implements `serf drain -off`. */
import type { RpcClient } from "@x/agent/rpc-client";
import type { DrainTarget } from "@x/services";
import { describeTarget } from "@x/services/internal";
import { escapeControls, messageOf } from "@x/support";
import { booleanFlag, type Invocation, numberFlag } from "../command.ts";
import { fail, failRequest } from "../connection/agent-connection.ts";
import { HangTimeout } from "../connection/agent-watch.ts";
import { findUnreachable, unreachableWarnings, warn } from "../warnings.ts";
import { stillActiveNotice, STRICT_ERROR } from "./drain-failures.ts";
import { keepsOtherDrain } from "./keep-other.ts";
import { RecoveryWait } from "./recovery-wait.ts";

/** Ends a drain once its instances are healthy, within -wait-healthy. Returns the exit code. */
export async function endDrainWhenHealthy(
  client: RpcClient,
  target: DrainTarget,
  invocation: Invocation,
): Promise<number> {
  const { terminal, flags } = invocation;
  const waitMs = numberFlag(flags, "wait-healthy", 0);
  const duration = `${waitMs / 1_000}s`;
  const name = escapeControls(describeTarget(target));
  await using wait = new RecoveryWait(client, target);
  try {
    const { problems, hasDrain, isFinal } = await wait.run(waitMs, (first) =>
      terminal.writeOut(
        `Waiting up to ${duration} for ${name} to become healthy\n${indent(first)}`,
      ),
    );
    // Somebody may have replaced the drain during the wait, whatever its result.
    const isReachable = hasDrain !== undefined;
    if (isReachable && (await keepsOtherDrain(wait.client, target, invocation))) return 0;
    if (problems.length > 0) {
      const text = isFinal
        ? `cannot wait for ${name}`
        : `${name} did not become healthy within ${duration}`;
      const notice =
        hasDrain === false
          ? `There is no drain of ${name}`
          : stillActiveNotice(target, { isCertain: hasDrain === true });
      return fail(terminal, `Error: ${text}\n${indent(problems)}${notice}`);
    }
  } catch (error) {
    failRequest(invocation, `Error: cannot read the health of ${name}: ${messageOf(error)}`);
    return fail(terminal, stillActiveNotice(target, { isCertain: false }));
  }
  return await endDrain(wait.client, target, invocation);
}

function indent(lines: readonly string[]): string {
  return lines.map((line) => `  ${line}\n`).join("");
}

/** Ends a drain at once. Returns the exit code. */
export async function endDrain(
  client: RpcClient,
  target: DrainTarget,
  { terminal, flags }: Invocation,
): Promise<number> {
  using _ = new HangTimeout(client);
  const { hasEnded, warnings } = await client.services.endDrain(target);
  const text = hasEnded ? "Ended the drain of" : "There is no drain of";
  terminal.writeOut(`${text} ${escapeControls(describeTarget(target))}\n`);
  warn(terminal, warnings);
  const propagationWarnings = unreachableWarnings(
    await findUnreachable(client),
    "the end of this drain",
  );
  warn(terminal, propagationWarnings);
  const shouldFail = booleanFlag(flags, "strict") && propagationWarnings.length > 0;
  return shouldFail ? fail(terminal, `${STRICT_ERROR} The drain has ended`) : 0;
}
