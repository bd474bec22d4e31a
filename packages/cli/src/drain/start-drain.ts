/** Implements `serf drain` without `-off`. */
import { userInfo } from "node:os";
import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import type { DrainTarget } from "@x/services";
import { describeTarget, loneDrainWarnings } from "@x/services/internal";
import { escapeControls, messageOf } from "@x/support";
import { longDelay } from "@x/support/node";
import { booleanFlag, type Invocation, numberFlag, textFlag } from "../command.ts";
import { fail } from "../connection/agent-connection.ts";
import { HangTimeout } from "../connection/agent-watch.ts";
import { followCatalogue } from "../connection/stall-retry.ts";
import type { Terminal } from "../terminal.ts";
import { findUnreachable, unreachableWarnings, warn } from "../warnings.ts";
import { confirmDrain } from "./confirm-drain.ts";
import type { Confirmers } from "./drain-confirmers.ts";
import { failDrain, failUnverified, stillActiveNotice, STRICT_ERROR } from "./drain-failures.ts";
import { type DrainFacts, drainVerdict } from "./drain-verdict.ts";
import { isDrained, watchDrain } from "./drain-watch.ts";
import { emptyServiceErrorsIfComplete, lastInstanceWarnings } from "./last-instance.ts";

const DEFAULT_WAIT_MS = 10_000;
/**
 * `waitMs` is how long to wait for other members' service documents (their lists of instances). The
 * documents are needed to check that each drained service still has a usable instance.
 */
const CATALOGUE_OPTIONS = { waitMs: 2_000, makesTries: false };
const DRAIN_ENDED_MESSAGE =
  "the drain ended while this command was waiting, so traffic may have resumed. Check for a " +
  "short -for, another 'serf drain -off' or an agent restart, and drain again.";

/** Announces a drain, verifies it and waits for in-flight requests. Returns the exit code. */
export async function startDrain(
  client: RpcClient,
  {
    target,
    confirmers,
  }: { readonly target: DrainTarget; readonly confirmers?: Confirmers | undefined },
  invocation: Invocation,
): Promise<number> {
  const { terminal, flags } = invocation;
  const isStrict = booleanFlag(flags, "strict");
  const expiryMs = performance.now() + numberFlag(flags, "for", Infinity);
  using hangTimeout = new HangTimeout(client);
  await announce(client, target, invocation);
  // If -confirm-node or -confirm-tag selects members to confirm the drain, skip the warnings about
  // the rest of the cluster, unless -strict is set.
  const checksWholeCluster = confirmers === undefined || isStrict;
  const unreachable = checksWholeCluster ? await findUnreachable(client) : undefined;
  const warnings = unreachableWarnings(unreachable, "this drain");
  const isVerified = confirmers !== undefined || isStrict;
  const rejected = new AbortController();
  // Load the service catalogue only after announcing the drain, so that a slow load does not delay
  // the drain.
  await using services = await followCatalogue(client, {
    ...CATALOGUE_OPTIONS,
    onRejection: (reason) => (isVerified ? rejected.abort(reason) : warn(terminal, [reason])),
  });
  if (checksWholeCluster) warnings.push(...lastInstanceWarnings(services, target));
  // A cluster may consist of one member, so this warning does not count for -strict.
  if (checksWholeCluster) warn(terminal, loneDrainWarnings(unreachable, services.members().length));
  warn(terminal, warnings);
  if (isStrict && warnings.length > 0)
    return fail(terminal, `${STRICT_ERROR} ${stillActiveNotice(target)}`);
  const seenEndMs = watchDrain(services, target);
  const facts = (): DrainFacts => ({
    seenEndMs: seenEndMs(),
    nowMs: performance.now(),
    expiryMs,
    isVerified,
  });
  const failLost = (): number => fail(terminal, `Error: ${DRAIN_ENDED_MESSAGE}`);
  if (confirmers !== undefined) {
    const errors = await confirmDrain(client, { services, target, confirmers }, terminal);
    if (drainVerdict(facts()) === "lost") return failLost();
    if (errors.length > 0) return failDrain(terminal, target, errors);
  }
  const waitMs = numberFlag(flags, "wait", DEFAULT_WAIT_MS);
  if (waitMs === 0) return 0;
  terminal.writeOut(`Waiting ${waitMs / 1_000}s for in-flight requests\n`);
  hangTimeout.postpone(waitMs);
  if (!(await longDelay(waitMs, rejected.signal))) {
    // The agent has restarted with another token, so the checks below would use an outdated list.
    return failUnverified(terminal, target, String(rejected.signal.reason));
  }
  const afterWait = facts();
  const verdict = drainVerdict(afterWait);
  if (verdict === "lost") return failLost();
  if (verdict === "expired") warn(terminal, [DRAIN_ENDED_MESSAGE]);
  const found: string[] = [];
  try {
    // After a restart, `services` may be outdated, because it reconnects with backoff.
    await using restarted = await connectIfRestarted(client);
    using _ = restarted && new HangTimeout(restarted);
    const isGone = restarted !== undefined && !(await isDrained(restarted, target));
    if (drainVerdict({ ...afterWait, isGone }) === "lost") return failLost();
    await using reloaded = restarted && (await followCatalogue(restarted, CATALOGUE_OPTIONS));
    const current = reloaded ?? services;
    // The confirmations predate the wait, and an incomplete list cannot show what is left now.
    if (confirmers !== undefined && current.incomplete !== "")
      return failUnverified(terminal, target, current.incomplete);
    // Check again that each drained service has a usable instance, because other instances may have
    // failed or been drained during the wait.
    found.push(...emptyServiceErrorsIfComplete(current, target));
    if (confirmers !== undefined && found.length > 0) return failDrain(terminal, target, found);
    if (!checksWholeCluster) return 0;
    // Detecting a partition takes several seconds, so the first check may have missed one.
    found.push(...unreachableWarnings(await findUnreachable(restarted ?? client), "this drain"));
  } catch (error) {
    // An agent that is down may have left for good, so the check of the whole cluster only warns.
    if (!checksWholeCluster) throw error;
    found.push(`cannot check which members the agent can reach: ${messageOf(error)}`);
  }
  const later = found.filter((text) => !warnings.includes(text));
  warn(terminal, later);
  return isStrict && later.length > 0
    ? fail(terminal, `${STRICT_ERROR} ${stillActiveNotice(target)}`)
    : 0;
}

async function announce(
  client: RpcClient,
  target: DrainTarget,
  { terminal, flags }: Invocation,
): Promise<void> {
  const forMs = numberFlag(flags, "for", 0) || undefined;
  const reason = textFlag(flags, "reason");
  const account = userName(terminal);
  const { warnings } = await client.services.drain({ ...target, reason, forMs, account });
  const until = forMs && new Date(Date.now() + forMs).toISOString().replace(/\.\d+/, "");
  terminal.writeOut(
    `Draining ${escapeControls(describeTarget(target))}${until ? ` until ${until}` : ""}\n`,
  );
  warn(terminal, warnings);
}

/**
 * Returns a new client if the agent has restarted since `client` connected.
 *
 * @throws {RpcError} if the agent hangs or is not running.
 */
async function connectIfRestarted(client: RpcClient): Promise<RpcClient | undefined> {
  try {
    await client.stats();
    return undefined;
  } catch (error) {
    if (!(error instanceof RpcError && error.code === "client-closed")) throw error;
  }
  return client.connectAgain({});
}

/** Returns the user who invoked `sudo`, or otherwise the current user. */
function userName({ environment }: Terminal): string | undefined {
  try {
    return environment["SUDO_USER"] || userInfo().username;
  } catch {
    // A container may run under a UID that has no user name.
    return process.getuid?.().toString();
  }
}
