/**
 * The lifecycle of `serf agent`: configuration, startup, signal handling and shutdown. The
 * counterpart in HashiCorp Serf is `cmd/serf/command/agent/command.go`.
 *
 * Flag parsing errors and the metrics dump go to standard error. Status messages and the log go to
 * standard output.
 *
 * Source: agent specification §2 (order), §3 (start output), §7 (signals and exit codes).
 */
import {
  type Agent,
  AgentError,
  AgentLog,
  type LogLevel,
  type Metrics,
  type ReloadOutcome,
} from "@x/agent";
import { brokenFileText, errnoText, limitLines } from "@x/agent/internal";
import { FlagError } from "@x/agent/flags";
import { agentFlags, flagAdvice } from "@x/agent/flags/internal";
import { FullNode, SettingError } from "@x/gateway/node/internal";
import { longDelay } from "@x/swim/internal";
import type { AgentWorld } from "./agent-world.ts";
import { banner } from "./banner.ts";
import { tuneV8 } from "./v8-tuning.ts";
import { unwritableFileWarnings } from "./unwritable-file-warnings.ts";
import { startSampling, sampleProcess } from "./process-gauges.ts";
import { logFormatFromArgs, ProgramOutput } from "./program-output.ts";
import { type ReadConfig, readConfig } from "./read-config.ts";
import { Reloader } from "./reload.ts";
import { SystemdNotifier } from "./systemd-notify.ts";
import { SignalLoop } from "./signal-loop.ts";
import { startupErrorAdvice } from "./startup-error-advice.ts";
import { errorsWithOrigin } from "./preflight-checks.ts";

/**
 * Runs an agent until it shuts down.
 *
 * @param words - the command-line arguments after `agent`.
 * @returns the exit code: 0 after a graceful leave, 1 otherwise.
 */
export async function runAgentProgram(
  words: readonly string[],
  world: AgentWorld,
): Promise<number> {
  let read: ReadConfig;
  try {
    read = await readConfig(words);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    const output = new ProgramOutput(world, logFormatFromArgs(words));
    output.writeErr(`${error.message}\n`, "ERR");
    if (!output.isJson) output.printStatus(world.usage);
    output.writeErr(flagAdvice(error, agentFlags), "ERR");
    return 1;
  }
  const output = new ProgramOutput(world, read.config.logFormat);
  for (const message of read.faults) output.printStatus(message, "ERR");
  if (read.faults.length > 0) return 1;
  for (const notice of read.notices) output.printStatus(notice, "WARN");
  for (const each of read.brokenFiles) output.printStatus(brokenFileText(each), "ERR");
  const stopWarnings = output.isJson
    ? world.onWarning?.((text) => output.writeErr(text, "WARN"))
    : undefined;
  try {
    return await startAndRun(read, world, output);
  } finally {
    stopWarnings?.();
  }
}

/** Starts the agent, runs it until shutdown, and returns the exit code. */
async function startAndRun(
  read: ReadConfig,
  world: AgentWorld,
  output: ProgramOutput,
): Promise<number> {
  const { config, origin, words } = read;
  const log = new AgentLog({
    level: config.logLevel.toUpperCase() as LogLevel,
    format: config.logFormat === "json" ? "json" : "text",
    writeTerminal: (text) => world.writeOut(text),
    withPriority: (level, text) => world.withPriority?.("stdout", level, text) ?? text,
    now: () => new Date(),
  });
  const signals = new SignalLoop(world);
  let program: AgentProgram | undefined;
  try {
    const node = await FullNode.open(config, {
      log,
      say: (text) => output.printStatus(text),
      onAgentStart: () => signals.listen(),
      onEnd: (kind) => signals.noteEnd(kind),
      async onReloadRequest() {
        if (program === undefined) throw new AgentError("refused", "the agent is still starting");
        return program.reload();
      },
    });
    node.parts.agent.files.broken = read.brokenFiles.map(({ file }) => file);
    program = new AgentProgram(node, { world, output, signals, words });
  } catch (error) {
    signals.close();
    if (!(error instanceof AgentError)) throw error;
    // Deviation: HashiCorp Serf discards the buffered log lines when startup fails. We print them,
    // followed by the error, which is easiest to spot on the last line.
    log.openGate();
    log.close();
    const source = error.field === undefined ? "" : origin(error.field);
    output.printStatus(
      `${startupErrorMessage(error, origin)}${source}${startupErrorAdvice(error, config)}`,
      "ERR",
    );
    return 1;
  }
  return program.run();
}

/** The process-level dependencies of `AgentProgram`. */
interface ProgramParts {
  readonly world: AgentWorld;
  readonly output: ProgramOutput;
  readonly signals: SignalLoop;
  readonly words: readonly string[];
}

class AgentProgram {
  readonly #node: FullNode;
  readonly #world: AgentWorld;
  readonly #output: ProgramOutput;
  readonly #agent: Agent;
  readonly #log: AgentLog;
  readonly #metrics: Metrics;
  readonly #reloader: Reloader;
  readonly #signals: SignalLoop;
  readonly #systemd: SystemdNotifier;

  constructor(node: FullNode, { world, output, signals, words }: ProgramParts) {
    const { agent, log, metrics } = node.parts;
    this.#node = node;
    this.#world = world;
    this.#output = output;
    this.#agent = agent;
    this.#log = log;
    this.#metrics = metrics;
    this.#signals = signals;
    this.#reloader = new Reloader(words, { ...node.parts, output });
    this.#systemd = new SystemdNotifier(process.env, (text) => log.log("WARN", "agent", text));
  }

  /**
   * Joins the cluster, streams the log and handles signals until shutdown.
   *
   * @returns the exit code.
   */
  async run(): Promise<number> {
    const { config } = this.#agent;
    this.#output.write(banner(config, this.#agent.network, this.#agent.rpcAddress, this.#node));
    const logLimited = limitLines("faults", (level, text) => this.#log.log(level, "agent", text));
    for (const text of unwritableFileWarnings(config, process.env)) logLimited("WARN", text);
    const removeErrorHandler = this.#world.onFault?.((text) => logLimited("ERR", text));
    const stopSampling = startSampling(this.#metrics, (text) => logLimited("WARN", text));
    // Tune V8 and initialise encryption in a later event loop iteration, so that this work does not
    // delay clients that are already waiting for the RPC server.
    setImmediate(() => {
      tuneV8();
      this.#agent.prepareEncryption();
    });
    let logGateTimer: NodeJS.Timeout | undefined;
    try {
      // Joining can be slow, so SIGINT and SIGTERM must be able to interrupt it.
      const hasJoined = await this.#signals.untilSignal(this.#join());
      if (hasJoined !== true) return await this.#shutDown(1);
      this.#output.write("\n==> Log data will now stream in as it occurs:\n\n");
      logGateTimer = setTimeout(() => this.#log.openGate(), LOG_GATE_DELAY_MS);
      this.#systemd.notifyWhenReady(this.#agent);
      return await this.#shutDown(await this.#loop());
    } finally {
      clearTimeout(logGateTimer);
      this.#log.openGate();
      stopSampling();
      removeErrorHandler?.();
      this.#signals.close();
      this.#log.close();
    }
  }

  async #join(): Promise<boolean> {
    const { startJoin, replayOnJoin } = this.#agent.config;
    if (startJoin.length > 0)
      this.#output.printStatus(`Joining cluster...(replay: ${replayOnJoin})`);
    try {
      const count = await this.#node.join();
      if (count > 0)
        this.#output.write(`    Join completed. Synced with ${count} initial agents\n`);
      return true;
    } catch (error) {
      this.#output.printStatus((error as Error).message, "ERR");
      const advice = "-join makes one attempt; use -retry-join to retry until a member responds";
      this.#log.log("INFO", "agent", advice);
      this.#log.openGate();
      return false;
    }
  }

  /**
   * Handles signals and node events until one of them shuts the agent down.
   *
   * @returns the exit code.
   */
  async #loop(): Promise<number> {
    for (;;) {
      const cause = await this.#signals.next();
      switch (cause.kind) {
        case "shutdown-requested":
          return 0;
        case "member-closed":
          this.#log.log("WARN", "agent", "Serf shutdown detected, quitting");
          this.#output.printStatus(
            "This member was shut down because another running member has the same name. See the log " +
              "for its address. Stop that member, or choose a unique -node name.",
            "ERR",
          );
          // Deviation: HashiCorp Serf exits with 0 here, which a supervisor treats as a clean stop.
          // We exit with 1, so that the supervisor sees a failure and can restart the agent.
          return 1;
        case "retry-exhausted":
          return 1;
        case "signal": {
          if (cause.signal === "SIGUSR1") {
            sampleProcess(this.#metrics);
            this.#output.writeErr(this.#metrics.dump(), "INFO");
            break;
          }
          this.#output.printStatus(`Caught signal: ${signalText(cause.signal)}`);
          if (cause.signal === "SIGHUP") await this.reload();
          else return this.#isGraceful(cause.signal) ? this.#leaveGracefully() : 1;
          break;
        }
      }
    }
  }

  #isGraceful(signal: NodeJS.Signals): boolean {
    const { config } = this.#agent;
    if (signal === "SIGINT") return !config.skipLeaveOnInterrupt;
    return signal === "SIGTERM" && config.leaveOnTerminate;
  }

  /**
   * Leaves the cluster gracefully.
   *
   * @returns the exit code: 0 if the leave completes, or 1 after a second signal or a timeout.
   */
  async #leaveGracefully(): Promise<number> {
    this.#output.printStatus("Gracefully shutting down agent...");
    // Deviation: HashiCorp Serf times out after 3 s, although a leave can take longer (agent
    // specification §7). A leave consists of two broadcasts and a wait for them to propagate, and
    // our timeout allows for all three steps.
    const limitMs = 2 * this.#agent.config.broadcastTimeoutMs + LEAVE_MARGIN_MS;
    const forcedStop = this.#waitForForcedStop().then(() => 1);
    const left = this.#agent.leave().then(
      () => 0,
      (error: unknown) => {
        this.#output.printStatus(`Error: ${(error as Error).message}`, "ERR");
        return undefined;
      },
    );
    const timer = new AbortController();
    const timedOut = longDelay(limitMs, timer.signal).then(() => 1);
    const outcome = await Promise.race([forcedStop, left, timedOut]);
    const exitCode = outcome ?? (await Promise.race([forcedStop, timedOut]));
    timer.abort();
    return exitCode;
  }

  /**
   * Waits for SIGINT, SIGTERM or SIGHUP while the agent is shutting down. Such a signal forces the
   * stop, so the events that are still queued for handler scripts are discarded.
   */
  async #waitForForcedStop(): Promise<void> {
    await this.#signals.secondSignal();
    this.#agent.abandonHandlers();
  }

  /** Reloads the configuration, in response to SIGHUP or `serf reload`. */
  async reload(): Promise<ReloadOutcome> {
    void this.#systemd.notify("reloading");
    try {
      return await this.#reloader.reload();
    } finally {
      void this.#systemd.notify("ready");
    }
  }

  async #shutDown(exitCode: number): Promise<number> {
    const notified = this.#systemd.notify("stopping");
    void this.#waitForForcedStop();
    let hasClosed = true;
    try {
      await this.#node.close();
    } catch (error) {
      // Closing fails if, for example, the disk is too full to flush the snapshot.
      this.#output.printStatus(`Error shutting down: ${errnoText(error)}`, "ERR");
      hasClosed = false;
    }
    await notified;
    return hasClosed ? exitCode : 1;
  }
}

/**
 * How long the log stays buffered after startup. The delay lets the agent serve waiting RPC clients
 * before it spends time on printing the log.
 */
const LOG_GATE_DELAY_MS = 30;

/**
 * The time allowed for a leave to propagate through the cluster, including a safety margin. The
 * leave timeout is this value plus the timeouts of the two leave broadcasts.
 */
const LEAVE_MARGIN_MS = 3_000;

function signalText(signal: NodeJS.Signals): string {
  const descriptions: Partial<Record<NodeJS.Signals, string>> = {
    SIGINT: "interrupt",
    SIGTERM: "terminated",
    SIGHUP: "hangup",
  };
  return descriptions[signal] ?? signal;
}

function startupErrorMessage(error: AgentError, origin: ReadConfig["origin"]): string {
  if (error instanceof SettingError) return error.message;
  if (error.code === "setup-failed") {
    const { cause, message } = error;
    const messages = cause instanceof AggregateError ? errorsWithOrigin(cause, origin) : [message];
    return `Failed to setup the Serf agent: ${messages.join("\n")}`;
  }
  if (error.code !== "start-failed") return error.message;
  return `Failed to start the Serf agent: Error creating Serf: ${error.message}`;
}
