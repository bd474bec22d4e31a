/** Takes the agent's member, or one of its services, out of use and back. */
import { setTimeout as delay } from "node:timers/promises";
import { didYouMean, valueFlag } from "@x/agent/flags";
import type { RpcClient } from "@x/agent/rpc-client";
import {
  DEFAULT_DRAIN_REASON,
  drainTagName,
  endDrain,
  instancesOf,
  isDrainTag,
  startDrain,
} from "@x/agent/services";
import { connectionFlags, fail, withAgent } from "../agent-connection.ts";
import { booleanFlag, type Command, type Invocation, numberFlag, textFlag } from "../command.ts";
import { lineText } from "../format/service-line.ts";
import { usage } from "../usage.ts";

const DEFAULT_WAIT_MS = 10_000;
const LONGEST_WAIT_MS = 24 * 3_600_000;

/** `serf drain`. */
export const drainCommand: Command = {
  name: "drain",
  usageWords: "[-off] [options]",
  description:
    "Stops new traffic to the services of the agent's member, and waits for requests that are under " +
    "way. The drain lasts until `serf drain -off`.",
  flags: [
    valueFlag("text", "service", "name", "Only this service."),
    valueFlag("text", "reason", "text", "Shown to whoever looks.", {
      shownDefault: DEFAULT_DRAIN_REASON,
    }),
    valueFlag("duration", "wait", "duration", "How long to wait after the cluster has been told.", {
      shownDefault: "10s",
    }),
    { name: "off", kind: "boolean", help: "End the drain." },
    ...connectionFlags,
  ],
  async run(invocation) {
    const { terminal, flags, positional } = invocation;
    if (positional.length > 0) {
      const advice = "Name a service with -service=NAME, and end a drain with -off.";
      return fail(terminal, `This command takes no arguments. ${advice}\n\n${usage(drainCommand)}`);
    }
    // An empty variable in a script must not drain the whole member.
    if (flags.values.get("service") === "") return fail(terminal, "Error: -service is empty");
    const service = textFlag(flags, "service") || undefined;
    if (booleanFlag(flags, "off")) {
      return withAgent(invocation, "Error ending the drain", (client) =>
        end(client, service, invocation),
      );
    }
    const waitMs = numberFlag(flags, "wait", DEFAULT_WAIT_MS);
    if (waitMs < 0 || waitMs > LONGEST_WAIT_MS) {
      return fail(terminal, "Error: -wait must be from 0s to 24h");
    }
    const exitCode = await withAgent(invocation, "Error draining", (client) =>
      start(client, service, invocation),
    );
    if (exitCode !== 0 || waitMs === 0) return exitCode;
    terminal.writeOut(`Waiting ${waitMs / 1_000}s for requests that are under way\n`);
    await delay(waitMs);
    return 0;
  },
};

async function start(
  client: RpcClient,
  service: string | undefined,
  { terminal, flags }: Invocation,
): Promise<number> {
  const { tags = {} } = await client.stats();
  const offered = instancesOf({ name: "", status: "alive", tags }).map((each) => each.service);
  // After a typing error the operator would stop a service that still gets traffic.
  if (service !== undefined && !offered.includes(service)) {
    const advice = didYouMean(service, offered) || ` It has: ${offered.join(", ") || "none"}.`;
    return fail(terminal, `Error: this member has no service "${service}".${advice}`);
  }
  await client.updateTags(startDrain({ service, reason: textFlag(flags, "reason") }));
  terminal.writeOut(`Draining ${subjectText(service)}\n`);
  const survives = (await client.stats())["agent"]?.["drain_survives_restart"];
  if (survives === "false") {
    terminal.writeErr(
      "Warning: the drain will not last if the agent restarts. For that it needs a -snapshot or " +
        "-tags-file that it can write.\n",
    );
  } else if (survives !== "true") {
    terminal.writeErr(
      "Warning: the drain will not last if this agent is reloaded, or restarts without a -tags-file.\n",
    );
  }
  return 0;
}

async function end(
  client: RpcClient,
  service: string | undefined,
  { terminal }: Invocation,
): Promise<number> {
  const { tags = {} } = await client.stats();
  const own = drainTagName(service);
  if (own in tags) {
    await client.updateTags(endDrain(service));
    terminal.writeOut(`Ended the drain of ${subjectText(service)}\n`);
  } else terminal.writeOut(`There is no drain of ${subjectText(service)}\n`);
  const isRelevant = (tag: string): boolean =>
    service === undefined ? isDrainTag(tag) : tag === drainTagName();
  for (const tag of Object.keys(tags).filter((each) => each !== own && isRelevant(each))) {
    const other = tag.slice(drainTagName("").length) || undefined;
    const how = other === undefined ? "without -service" : "with its name in -service";
    terminal.writeErr(`Warning: ${subjectText(other)} is still drained: use -off ${how}.\n`);
  }
  return 0;
}

function subjectText(service: string | undefined): string {
  return service === undefined ? "this member" : `the service ${lineText(service)}`;
}
