/** Takes the agent's member, one of its services or one instance out of use and back. */
import { userInfo } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { valueFlag } from "@x/agent/flags";
import { harmless } from "@x/agent/formats/internal";
import type { RpcClient } from "@x/agent/rpc-client";
import { type DrainTarget, followServices } from "@x/agent/services";
import { DEFAULT_DRAIN_REASON } from "@x/services/internal";
import { covers, targetText, wordOf } from "@x/agent/services/internal";
import { connectionFlags, errorText, fail, withAgent } from "../agent-connection.ts";
import { booleanFlag, type Command, type Invocation, numberFlag, textFlag } from "../command.ts";
import type { Terminal } from "../terminal.ts";
import { usage } from "../usage.ts";
import { findUnreached, strictFlag, unheardWarnings, warn } from "../warnings.ts";

const DEFAULT_WAIT_MS = 10_000;
const LONGEST_WAIT_MS = 24 * 3_600_000;
/** How long the documents of other members may delay the warning about a last instance. */
const DOCUMENT_WAIT_MS = 2_000;

/** `serf drain`. */
export const drainCommand: Command = {
  name: "drain",
  usageWords: "[-off] [options]",
  description:
    "Stops new traffic to the services of the agent's member, and waits for requests that are under " +
    "way. The drain lasts until `serf drain -off`, or for the time of -for.",
  flags: [
    valueFlag("text", "service", "name", "Only the instances of this service."),
    valueFlag("text", "id", "id", "Only this instance."),
    valueFlag("text", "reason", "text", "Shown to whoever looks.", {
      shownDefault: DEFAULT_DRAIN_REASON,
    }),
    valueFlag("duration", "for", "duration", "End the drain after this time."),
    valueFlag("duration", "wait", "duration", "How long to wait after the cluster has been told.", {
      shownDefault: "10s",
    }),
    strictFlag("Fail if a member is not reached, or a service has no usable instance left."),
    { name: "off", kind: "boolean", help: "End the drain." },
    ...connectionFlags,
  ],
  async run(invocation) {
    const { terminal, flags, positional } = invocation;
    if (positional.length > 0) {
      const advice = "Name a service with -service=NAME, and end a drain with -off.";
      return fail(terminal, `This command takes no arguments. ${advice}\n\n${usage(drainCommand)}`);
    }
    const fault = flagFault(flags);
    if (fault !== undefined) return fail(terminal, `Error: ${fault}`);
    const target = {
      service: textFlag(flags, "service") || undefined,
      id: textFlag(flags, "id") || undefined,
    };
    return withAgent(invocation, "Error", async (client) => {
      const isEnd = booleanFlag(flags, "off");
      const isStrict = booleanFlag(flags, "strict");
      const warnings = await (isEnd ? end : start)(client, target, invocation);
      warn(terminal, warnings);
      const waitMs = numberFlag(flags, "wait", DEFAULT_WAIT_MS);
      if (!isEnd && waitMs > 0 && !(isStrict && warnings.length > 0)) {
        terminal.writeOut(`Waiting ${waitMs / 1_000}s for requests that are under way\n`);
        await delay(waitMs);
        const later = (await warningsAfterWait(client)).filter((text) => !warnings.includes(text));
        warn(terminal, later);
        warnings.push(...later);
      }
      if (!isStrict || warnings.length === 0) return 0;
      const state = isEnd ? "has ended" : "goes on until serf drain -off";
      return fail(terminal, `Error: -strict stops at a warning. The drain ${state}`);
    });
  },
};

function flagFault(flags: Invocation["flags"]): string | undefined {
  const { values } = flags;
  // An empty variable in a script must not drain the whole member.
  const empty = ["service", "id"].find((name) => values.get(name) === "");
  if (empty !== undefined) return `-${empty} is empty`;
  if (values.has("service") && values.has("id")) return "give -service or -id, not both";
  if (booleanFlag(flags, "off")) return values.has("for") ? "-off takes no -for" : undefined;
  if (numberFlag(flags, "for", 1) < 1) return "-for must be at least 1ms";
  const waitMs = numberFlag(flags, "wait", DEFAULT_WAIT_MS);
  return waitMs < 0 || waitMs > LONGEST_WAIT_MS ? "-wait must be from 0s to 24h" : undefined;
}

/** @returns the warnings that `-strict` makes a failure. So does `end`. */
async function start(
  client: RpcClient,
  target: DrainTarget,
  { terminal, flags }: Invocation,
): Promise<string[]> {
  const forMs = numberFlag(flags, "for", 0) || undefined;
  const reason = textFlag(flags, "reason");
  const account = accountName(terminal);
  const { warnings } = await client.services.drain({ ...target, reason, forMs, account });
  const until = forMs && new Date(Date.now() + forMs).toISOString().replace(/\.\d+/, "");
  terminal.writeOut(`Draining ${harmless(targetText(target))}${until ? ` until ${until}` : ""}\n`);
  warn(terminal, warnings);
  const unheard = unheardWarnings(await findUnreached(client), "this drain");
  return [...unheard, ...(await lastInstanceWarnings(client, target))];
}

async function end(
  client: RpcClient,
  target: DrainTarget,
  { terminal }: Invocation,
): Promise<string[]> {
  const { hasEnded, warnings } = await client.services.endDrain(target);
  const text = hasEnded ? "Ended the drain of" : "There is no drain of";
  terminal.writeOut(`${text} ${harmless(targetText(target))}\n`);
  warn(terminal, warnings);
  return unheardWarnings(await findUnreached(client), "the end of this drain");
}

/** The agent takes some seconds to notice a cut, so it is asked again. */
async function warningsAfterWait(client: RpcClient): Promise<string[]> {
  try {
    return unheardWarnings(await findUnreached(client), "this drain");
  } catch (error) {
    return [`the agent no longer says whom it reaches: ${errorText(error)}`];
  }
}

/** The drain comes first, since finding this out may take some time. */
async function lastInstanceWarnings(client: RpcClient, target: DrainTarget): Promise<string[]> {
  await using services = await followServices(client, {
    waitMs: DOCUMENT_WAIT_MS,
    makesTries: false,
  });
  const { self } = services;
  if ([...services.missingDocuments()].some(({ members }) => members.has(self))) {
    return ["this member's instances are not all known yet: see 'serf services' for what is left."];
  }
  const names = services
    .instancesOn(self)
    .filter((instance) => covers(target, instance))
    .flatMap(({ service }) => services.service(service) ?? [])
    .flatMap(({ name, usableCount }) => (usableCount === 0 ? name : []));
  return [...new Set(names)].map(
    (name) => `the service ${wordOf(name)} has no usable instance left.`,
  );
}

/** The person behind `sudo`, or else the account that runs the command. */
function accountName({ environment }: Terminal): string | undefined {
  try {
    return environment["SUDO_USER"] || userInfo().username;
  } catch {
    // A container may run with a number that has no name.
    return process.getuid?.().toString();
  }
}
