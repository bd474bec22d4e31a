import { createServer } from "node:net";
import { setImmediate } from "node:timers/promises";
import { followServices } from "@x/serf/services/node";
import { freePort } from "@x/test-support";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { examine } from "../../../src/doctor/collect/collect-facts.ts";
import type { UdpState } from "../../../src/doctor/facts/doctor-facts.ts";
import { diagnosisOf } from "../../../src/doctor/rules/diagnosis.ts";
import { RunningAgents } from "../../support/running-agents.ts";

const agents = new RunningAgents();
afterEach(() => agents.close());

/**
 * Runs the doctor on an agent with one simulated peer. During the first connectivity test, the peer
 * opens its TCP port ("starts") or closes it ("stops"). With "blocks TCP", the port stays closed
 * while UDP works. With "joins", such a peer joins during the first test.
 *
 * @returns the kinds of the findings.
 */
async function findingsIfOther(
  change: "starts" | "stops" | "blocks TCP" | "joins",
): Promise<string[]> {
  const { agent, port: ownPort } = await agents.start("own");
  const { serf } = agent;
  const port = await freePort();
  const server = createServer((socket) => socket.resume());
  const listen = (): Promise<void> => new Promise((done) => server.listen(port, "127.0.0.1", done));
  onTestFinished(() => void server.close());
  if (change === "stops") await listen();
  const place = { address: "127.0.0.1", status: "alive", tags: {} };
  const udp: UdpState = change === "stops" ? "lost" : "works";
  let hasJoined = change !== "joins";
  const facts = await examine({
    isOnAgentHost: true,
    process: undefined,
    sendQuery: ({ name, payload, timeoutMs }) =>
      serf.query(name, payload, { timeoutMs, ack: true }),
    members: async () => [
      { ...place, name: "own", port: ownPort },
      ...(hasJoined ? [{ ...place, name: "other", port }] : []),
    ],
    stats: async () => agent.backend.stats(),
    followServices: () => followServices(serf),
    readiness: () => undefined,
    log: () => [],
    async testPaths({ contacts }) {
      await contacts;
      hasJoined = true;
      if (change === "starts" && !server.listening) await listen();
      if (change === "stops") server.close();
      return { paths: new Map([["other", { udp }]]), unchecked: [] };
    },
  });
  return diagnosisOf(facts).findings.map(({ kind }) => kind);
}

describe("an examination during which another agent restarts", () => {
  it.each([
    ["starts", []],
    ["stops", ["unreachable-address"]],
    ["blocks TCP", ["tcp-blocked"]],
    ["joins", ["tcp-blocked"]],
  ] as const)("blames a firewall only if there is one: the peer %s", async (change, kinds) => {
    expect(await findingsIfOther(change)).toEqual(kinds);
  });
});

it("rejects an examination whose ping fails early, without an unhandled rejection", async () => {
  const onUnhandled = vi.fn<() => void>();
  process.on("unhandledRejection", onUnhandled);
  onTestFinished(() => void process.off("unhandledRejection", onUnhandled));
  const { agent, port } = await agents.start("own");

  const examined = examine({
    isOnAgentHost: false,
    process: undefined,
    sendQuery() {
      throw new Error("connection lost");
    },
    members: async () => [{ name: "own", address: "127.0.0.1", port, status: "alive", tags: {} }],
    stats: async () => agent.backend.stats(),
    followServices: () => followServices(agent.serf),
    readiness: () => undefined,
    log: () => [],
    async testPaths({ gossipAcks }) {
      await setImmediate();
      await gossipAcks;
      return { paths: new Map(), unchecked: [] };
    },
  });

  await expect(examined).rejects.toThrow("connection lost");
  expect(onUnhandled).not.toHaveBeenCalled();
});
