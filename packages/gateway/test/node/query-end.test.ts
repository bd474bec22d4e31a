/** A query ends with its last response, on every interface. */
import { once } from "node:events";
import { connect } from "node:net";
import { AgentLog } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";
import { startNode } from "@x/gateway/node";
import { expect, it, onTestFinished } from "vitest";

const ANY = "127.0.0.1:0";
/** The delay of `done` that HashiCorp Serf's CLI needs, less the inaccuracy of timers. */
const DONE_GAP_MS = 190;

async function startResponder() {
  const now = (): Date => new Date();
  const log = new AgentLog({ level: "ERR", format: "text", writeTerminal() {}, now });
  const node = await startNode({ config: { bind: ANY, rpcAddress: ANY, httpAddress: ANY }, log });
  onTestFinished(() => node.close());
  void (async () => {
    for await (const event of node.serf.events()) if (event.kind === "query") event.respond("calm");
  })();
  return { httpUrl: node.httpUrl, address: node.agent.rpcAddress ?? "" };
}

it.each(["application/json", "application/x-ndjson"])("over HTTP, as %s", async (accept) => {
  const { httpUrl } = await startResponder();

  const response = await fetch(`${httpUrl}v1/queries`, {
    method: "POST",
    headers: { accept },
    body: JSON.stringify({ name: "load", timeout: "1h" }),
    signal: AbortSignal.timeout(30_000),
  });

  expect(await response.text()).toContain("calm");
});

it("through our RPC client", async () => {
  const { address } = await startResponder();
  await using client = await connectRpc({ address });
  const durationMs = async (): Promise<number> => {
    const startMs = performance.now();
    const kinds = [];
    for await (const { kind } of client.query({ name: "load" })) kinds.push(kind);
    expect(kinds).toEqual(["response"]);
    return performance.now() - startMs;
  };

  // A busy machine can delay any single query.
  await expect.poll(durationMs, { timeout: 20_000 }).toBeLessThan(DONE_GAP_MS);
});

it("but only after a gap for a client that sends HashiCorp Serf's request", async () => {
  const { address } = await startResponder();
  const socket = connect(Number(address.split(":")[1]), "127.0.0.1");
  onTestFinished(() => void socket.destroy());
  const startMs = performance.now();

  // In MessagePack: a handshake with its version, and a query with its name.
  socket.write("\x82\xa7Command\xa9handshake\xa3Seq\x01\x81\xa7Version\x01", "latin1");
  socket.write("\x82\xa7Command\xa5query\xa3Seq\x02\x81\xa4Name\xa4load", "latin1");
  let received = "";
  socket.on("data", (bytes) => (received += bytes.toString("latin1")));
  while (!received.includes("done")) await once(socket, "data");

  expect(received).toContain("response");
  expect(performance.now() - startMs).toBeGreaterThan(DONE_GAP_MS);
});
