/**
 * Tells systemd when the agent is ready, reloads its configuration, and stops.
 *
 * Node cannot open datagram sockets with a path, so `systemd-notify` sends the messages. It exists
 * on every machine with systemd, and waits until the message was read.
 *
 * Source: sd_notify(3), systemd-notify(1), systemd.service(5) under `Type=`.
 */
import { spawn } from "node:child_process";
import type { Agent } from "@x/agent";

type StartingAgent = Pick<Agent, "config" | "readiness" | "subscribeReadiness">;

/** The states that systemd can be told. */
export type SystemdState = "ready" | "reloading" | "stopping";

const MESSAGES: Readonly<Record<SystemdState, string>> = {
  ready: "READY=1",
  reloading: "RELOADING=1",
  stopping: "STOPPING=1",
};
/** Time for an agent on a busy machine to say that it has waited long enough. */
const START_MARGIN_MS = 30_000;
const NANOSECONDS_PER_MICROSECOND = 1_000n;

/** The connection to systemd, if it has started this process. */
export class SystemdNotifier {
  readonly #socket: string | undefined;
  readonly #onError: (text: string) => void;
  /**
   * Messages are sent one after the other, so that `ready` after a reload comes after `reloading`.
   */
  #lastSend: Promise<void> = Promise.resolve();
  #isStarting = false;

  /**
   * @param environment - of this process. `NOTIFY_SOCKET` is removed from it, so that the agent's
   *   scripts cannot send messages in its name.
   * @param onFault - called if a message could not be sent.
   */
  constructor(environment: NodeJS.ProcessEnv, onFault: (text: string) => void) {
    this.#socket = environment["NOTIFY_SOCKET"];
    this.#onError = onFault;
    delete environment["NOTIFY_SOCKET"];
  }

  /**
   * Says `ready` as soon as the agent is. An agent that finds nobody is ready after its
   * `ready_timeout`, so systemd is asked to wait that long, whatever the unit's time limit is.
   */
  notifyWhenReady(agent: StartingAgent): void {
    if (agent.readiness.isReady) return void this.notify("ready");
    this.#isStarting = true;
    const waitMs = Math.ceil(agent.config.readyTimeoutMs + START_MARGIN_MS);
    void this.#send([`EXTEND_TIMEOUT_USEC=${waitMs}000`, "STATUS=Waiting to join the cluster"]);
    const unsubscribe = agent.subscribeReadiness(() => {
      if (!agent.readiness.isReady) return;
      unsubscribe();
      this.#isStarting = false;
      void this.#send([MESSAGES.ready, "STATUS="]);
    });
  }

  /**
   * Resolves when systemd has the message or cannot be reached. Without systemd it does nothing.
   */
  notify(state: SystemdState): Promise<void> {
    // systemd would take the end of a reload for the end of the start.
    if (this.#isStarting && state !== "stopping") return this.#lastSend;
    const words = [MESSAGES[state]];
    if (state === "reloading") {
      words.push(`MONOTONIC_USEC=${process.hrtime.bigint() / NANOSECONDS_PER_MICROSECOND}`);
    }
    return this.#send(words);
  }

  #send(words: readonly string[]): Promise<void> {
    if (this.#socket === undefined || this.#socket === "") return this.#lastSend;
    const env = { ...process.env, NOTIFY_SOCKET: this.#socket };
    this.#lastSend = this.#lastSend
      .then(() => send(words, env))
      .catch((error: unknown) => {
        this.#onError(`Failed to send ${words[0]} to systemd: ${(error as Error).message}`);
      });
    return this.#lastSend;
  }
}

function send(words: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  return new Promise((resolve, reject) => {
    spawn("systemd-notify", words, { env, stdio: "ignore" })
      .once("error", reject)
      .once("exit", (code, signal) => {
        if (code === 0) resolve();
        else reject(new Error(`systemd-notify exited with ${code ?? signal}`));
      });
  });
}
