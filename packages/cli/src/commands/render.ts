/**
 * Implements `serf render`, which writes configuration files from templates and updates them when
 * members or services change.
 */
import { resolve } from "node:path";
import { valueFlag } from "@x/agent/flags";
import { DurationError, parseDuration } from "@x/agent/formats";
import type { GatewayAgent, RemoteAgent, TemplateJob, TemplateRunnerOptions } from "@x/gateway";
import { connectionFlags, errorText, fail } from "../agent-connection.ts";
import { booleanFlag, type Command, type Invocation, textFlag } from "../command.ts";
import { sanitiseText } from "../format/sanitise.ts";
import { untilInterrupt, withGatewayAgent } from "../gateway-connection.ts";
import { type Terminal, writeLog } from "../terminal.ts";
import { usage } from "../usage.ts";

const DEFAULT_WAIT = "500ms:5s";

export const renderCommand: Command = {
  name: "render",
  usageWords: "[options] -template=IN:OUT[:COMMAND] ...",
  description:
    "Renders Liquid templates with the members and services of the cluster, and renders them " +
    "again after every change. When the output changes, the file is replaced and its command " +
    "runs. A failed command is retried. SIGHUP reloads the templates.",
  flags: [
    valueFlag(
      "list",
      "template",
      "in:out[:command]",
      "Template, output file, and command to run after a change. May be repeated.",
    ),
    valueFlag(
      "text",
      "check",
      "command",
      "Command that validates a new file before it is installed; {} is replaced by the path of the new file.",
    ),
    { name: "once", kind: "boolean", help: "Render the files once and exit." },
    {
      name: "dry",
      kind: "boolean",
      help: "Print the rendered output once, without writing any file.",
    },
    valueFlag(
      "text",
      "wait",
      "min:max",
      "Debounce changes: render after MIN without a change, or after MAX at the latest.",
      { shownDefault: DEFAULT_WAIT },
    ),
    valueFlag(
      "text",
      "heartbeat",
      "id",
      "Every 5 s, send a heartbeat to this instance's TTL check that reports whether rendering and commands succeed.",
    ),
    ...connectionFlags,
  ],
  async run(invocation) {
    const { terminal, flags } = invocation;
    const templateFlags = flags.lists.get("template") ?? [];
    if (templateFlags.length === 0) {
      return fail(terminal, `At least one -template must be specified.\n\n${usage(renderCommand)}`);
    }
    const isFollowing = !booleanFlag(flags, "once") && !booleanFlag(flags, "dry");
    // Install the SIGHUP handler before connecting. Without a handler, a SIGHUP during a slow
    // connection attempt would kill the process.
    const hangUps = isFollowing ? new SighupLatch(terminal) : undefined;
    let wait: Wait;
    let jobs: readonly TemplateJob[];
    try {
      wait = parseWait(textFlag(flags, "wait") || DEFAULT_WAIT);
      jobs = await openJobs(invocation, templateFlags);
    } catch (error) {
      return fail(terminal, `Error: ${errorText(error)}`);
    }
    const heartbeatId = textFlag(flags, "heartbeat");
    return withGatewayAgent(invocation, ({ agent }) =>
      booleanFlag(flags, "dry")
        ? printAll(terminal, agent, jobs)
        : writeAll(terminal, { agent, jobs, wait, heartbeatId }, hangUps),
    );
  },
};

interface Wait {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Parses the `-wait` flag, `MIN:MAX`, which debounces rendering. MAX defaults to four times MIN.
 */
function parseWait(text: string): Wait {
  const [min = "", max] = text.split(":");
  try {
    const minMs = parseDuration(min).ms;
    const maxMs = max === undefined ? 4 * minMs : parseDuration(max).ms;
    if (minMs >= 0 && maxMs >= minMs) return { minMs, maxMs };
  } catch (error) {
    if (!(error instanceof DurationError)) throw error;
  }
  throw new RangeError(`invalid -wait=${text}: expected MIN:MAX, such as ${DEFAULT_WAIT}`);
}

/** Loads all templates up front, before any output file is written. */
async function openJobs(
  { terminal, flags }: Invocation,
  templateFlags: readonly string[],
): Promise<readonly TemplateJob[]> {
  const { parseTemplateSpec, TemplateJob } = await import("@x/gateway");
  const check = textFlag(flags, "check");
  const specs = templateFlags.map(parseTemplateSpec);
  const targets = specs.map(({ target }) => resolve(target));
  const duplicate = targets.find((target, index) => targets.indexOf(target) !== index);
  if (duplicate !== undefined)
    throw new RangeError(
      `two templates write to ${duplicate}: give each template its own output file`,
    );
  return Promise.all(specs.map((spec) => TemplateJob.open(spec, { check, ...loggers(terminal) })));
}

async function printAll(
  terminal: Terminal,
  agent: RemoteAgent,
  jobs: readonly TemplateJob[],
): Promise<number> {
  const list = await agent.listForFiles();
  if (list === undefined) return failWithoutList(terminal, agent);
  const { incomplete } = agent.link;
  if (incomplete)
    terminal.writeErr(`Warning: this list is incomplete: ${sanitiseText(terminal, incomplete)}\n`);
  for (const job of jobs) {
    terminal.writeOut(`> ${job.spec.target}\n${sanitiseText(terminal, job.render(list))}\n`);
  }
  return 0;
}

/**
 * Renders the files and keeps them up to date until the command is stopped.
 *
 * @param hangUps - delivers SIGHUP, which triggers a reload. If `undefined`, the files are rendered
 *   only once.
 */
async function writeAll(
  terminal: Terminal,
  options: TemplateRunnerOptions,
  hangUps: SighupLatch | undefined,
): Promise<number> {
  const { TemplateRunner } = await import("@x/gateway");
  const runner = new TemplateRunner({ ...options, ...loggers(terminal) });
  void untilInterrupt(terminal.stop ?? terminal.interrupt).then(() => runner.close());
  const succeeded = await runner.updateAll();
  if (hangUps === undefined) {
    if (succeeded) return 0;
    return runner.hasList ? 1 : failWithoutList(terminal, options.agent);
  }
  hangUps.listen(() => runner.reload());
  writeLog(terminal, "INFO", "Following the members; press Ctrl-C to exit");
  await runner.follow();
  return 0;
}

function loggers(
  terminal: Terminal,
): Record<"report" | "onWarning" | "onFault", (text: string) => void> {
  return {
    report: (text) => writeLog(terminal, "INFO", text),
    onWarning: (text) => writeLog(terminal, "WARN", text),
    onFault: (text) => writeLog(terminal, "ERR", text),
  };
}

function failWithoutList(terminal: Terminal, { link }: GatewayAgent): number {
  return fail(terminal, `Error: files were not updated: ${link.fault}`);
}

/**
 * Remembers a SIGHUP that arrives before there is a listener, and delivers it once a listener is
 * registered.
 */
class SighupLatch {
  #isPending = false;
  #listener: (() => void) | undefined;

  constructor(terminal: Terminal) {
    terminal.onHangUp?.(() => {
      this.#isPending = true;
      this.#listener?.();
    });
  }

  listen(listener: () => void): void {
    this.#listener = listener;
    if (this.#isPending) listener();
  }
}
