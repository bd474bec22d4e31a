/** Measures one agent under load over UDP. */
import { createSocket } from "node:dgram";
import { AgentProcess, until } from "../../../interop/src/agent-process.ts";
import { cpuMs } from "../process-figures.ts";
import { patienceMs, type Figures, type Measurement } from "./measurement.ts";
import { pingerAlivePacket, pingPacket, settingsFor } from "./raw-wire.ts";

export const load: Measurement = {
  name: "load",
  runs: 3,
  async measure(program, flags) {
    const agent = await AgentProcess.start(program, {
      node: "one",
      flags: ["-log-level=WARN", ...flags],
    });
    try {
      return await answerPings(agent, flags);
    } finally {
      await agent.kill();
    }
  },
};

/** Sends pings as a member, and counts the answers. The agent's few other packets count too. */
async function answerPings(agent: AgentProcess, flags: readonly string[]): Promise<Figures> {
  const count = 20_000;
  const window = 64;
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
  const settings = settingsFor(flags);
  // Created in advance, since the sender shares the processor with the agent.
  const pings = Array.from({ length: count }, (_, index) =>
    pingPacket(agent.node, index + 1, settings),
  );
  socket.send(pingerAlivePacket(socket.address().port, settings), agent.bindPort, "127.0.0.1");
  let sent = 0;
  let answered = 0;
  const send = (): void => {
    const ping = pings[sent];
    if (ping !== undefined) socket.send(ping, agent.bindPort, "127.0.0.1");
    sent += 1;
  };
  const cpuBefore = cpuMs(agent.pid);
  const startMs = performance.now();
  socket.on("message", () => {
    answered += 1;
    if (sent < count) send();
  });
  try {
    for (let index = 0; index < window; index += 1) send();
    await until("all pings are answered", () => answered >= count - window, patienceMs);
    const seconds = (performance.now() - startMs) / 1_000;
    const cpu = cpuMs(agent.pid) - cpuBefore;
    return {
      "pings answered per second": [answered / seconds],
      "CPU per 10,000 pings, ms": [(cpu * 10_000) / answered],
    };
  } finally {
    socket.close();
  }
}
