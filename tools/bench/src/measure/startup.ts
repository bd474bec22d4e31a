/** Measures an agent's startup time and idle memory, and the run time of `serf members`. */
import { connect } from "node:net";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort } from "@x/test-support";
import { AgentProcess } from "@x/test-support/agent-process";
import { firstStartEnvironment } from "../code-cache.ts";
import { privateMib, residentMib } from "../resource-usage.ts";
import { type Figures, type Measurement, waitTimeoutMs, type Turn, wait } from "./measurement.ts";

const subjects = ["ours", "reference", "one-file", "node"] as const;
/**
 * The pause before `serf members` is timed. It lets the agent finish starting, so that the agent
 * does not compete with the command for CPU.
 */
const BEFORE_COMMAND_MS = 300;
/** Idle time before the agent's memory is measured. */
const IDLE_MS = 5_000;

export const start: Measurement = {
  name: "start",
  runs: 15,
  runSeconds: subjects.length * (0.5 + BEFORE_COMMAND_MS / 1_000),
  subjects,
  async measure(turn) {
    // An untimed start loads the program into the page cache.
    if (turn.run === 0) await withAgent(turn, () => Promise.resolve({}));
    const first = await withAgent(
      turn,
      (_, readyMs) => Promise.resolve({ "first-start": [readyMs] }),
      firstStartEnvironment(),
    );
    return withAgent(turn, async (agent, readyMs) => {
      await wait(BEFORE_COMMAND_MS);
      const startMs = performance.now();
      const { exitCode, stderr } = await agent.command(turn.program, ["members"]);
      if (exitCode !== 0) throw new Error(`serf members failed: ${stderr}`);
      return { ...first, start: [readyMs], command: [performance.now() - startMs] };
    });
  },
};

export const memory: Measurement = {
  name: "memory",
  runs: 2,
  runSeconds: subjects.length * (0.25 + IDLE_MS / 1_000),
  subjects,
  measure: (turn) =>
    withAgent(turn, async (agent) => {
      await wait(turn.scaled(IDLE_MS));
      return { memory: [residentMib(agent.pid)], "private-memory": [privateMib(agent.pid)] };
    }),
};

/** Starts an agent, and calls `use` after the agent's first RPC response. */
async function withAgent(
  { program, subject }: Turn,
  use: (agent: AgentProcess, readyMs: number) => Promise<Figures>,
  env: Record<string, string> = {},
): Promise<Figures> {
  const [bindPort, rpcPort] = [await freePort(), await freePort()];
  const startMs = performance.now();
  const agent = await AgentProcess.launch(program, { node: "one", bindPort, rpcPort, env });
  try {
    while (!(await isListening(rpcPort))) {
      if (agent.exitCode !== undefined || performance.now() - startMs > waitTimeoutMs) {
        throw new Error(`the agent does not listen: ${agent.output}`);
      }
      await wait(1);
    }
    if (subject !== "node") {
      await using client = await connectRpc({ address: agent.rpc });
      await client.members();
    }
    return await use(agent, performance.now() - startMs);
  } finally {
    await agent.kill();
  }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
