/** Runs the confirmation step of `serf drain`, and prints its progress. */
import { setTimeout as delay } from "node:timers/promises";
import type { RpcClient } from "@x/agent/rpc-client";
import type { DrainTarget } from "@x/services";
import type { FollowedServices } from "@x/services/node";
import { escapeControls } from "@x/support";
import type { Terminal } from "../terminal.ts";
import { formatNameList } from "../warnings.ts";
import { awaitConfirmations } from "./drain-confirmation.ts";
import { chooseMembers, type Confirmers, spellingHints, statusIn } from "./drain-confirmers.ts";
import { emptyServiceErrorsIfComplete, lastInstanceWarnings } from "./last-instance.ts";

/** An announced drain and the members that must confirm it. */
interface DrainToConfirm {
  readonly services: FollowedServices;
  readonly target: DrainTarget;
  readonly confirmers: Confirmers;
}

/**
 * Waits until the members selected by -confirm-node and -confirm-tag confirm the drain. Returns
 * error messages, or an empty array on success.
 */
export async function confirmDrain(
  client: RpcClient,
  { services, target, confirmers }: DrainToConfirm,
  terminal: Terminal,
): Promise<readonly string[]> {
  const { groups, errors: unmatched } = chooseMembers(confirmers, services);
  const known = emptyServiceErrorsIfComplete(services, target);
  if (unmatched.length + known.length > 0) return [...unmatched, ...known];
  const request = { ...target, member: services.self };
  const { confirmed, acknowledged, errors } = await awaitConfirmations(request, groups, {
    sendQuery: (query) => client.query(query),
    statusOf: (name) => statusIn(services, name),
    nowMs: () => performance.now(),
    pause: delay,
  });
  const print = (text: string): void => terminal.writeOut(`${escapeControls(text)}\n`);
  if (confirmed.length > 0) print(`Confirmed by ${formatNameList(confirmed)}`);
  if (errors.length > 0) return [...errors, ...spellingHints(confirmers, services)];
  if (acknowledged.length === 0) return [];
  print(
    `Acknowledged by ${formatNameList(acknowledged)}, which cannot confirm that the drain is applied`,
  );
  return lastInstanceWarnings(services, target);
}
