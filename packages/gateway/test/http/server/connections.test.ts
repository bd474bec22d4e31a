/** Tests which keep-alive connections are evicted at the connection limit. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { EventEmitter } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { until } from "@x/test-support";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Connections } from "../../../src/http/server/connections.ts";
import { writeCertificate } from "@x/test-support/certificates";
import { freezeTime } from "../../support/freeze-time.ts";
import { type RawClient, rawClient, serve } from "../../support/http-harness.ts";

const directory = mkdtempSync(join(tmpdir(), "serf-connections-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const { httpCertFile, httpKeyFile } = writeCertificate(directory, "server");
const [cert, key] = [readFileSync(httpCertFile, "utf8"), readFileSync(httpKeyFile, "utf8")];

const request = (line: string, { token = "all", bodyBytes = 0 } = {}): string =>
  `${line} HTTP/1.1\r\nAuthorization: Bearer ${token}\r\n` +
  `Content-Type: application/json\r\nContent-Length: ${bodyBytes}\r\n\r\n`;
const HEALTH = "GET /healthz HTTP/1.1\r\n\r\n";
const MEMBERS = request("GET /v1/members");
const READ_MEMBERS = request("GET /v1/members", { token: "read" });

/** Sends text on an open connection. Returns the next response's status, or "" if it closes. */
async function statusOf(client: RawClient, text: string): Promise<string> {
  const start = client.text().length;
  const status = () => /HTTP\/1\.1 (\d+)/.exec(client.text().slice(start))?.[1] ?? "";
  client.socket.write(text);
  await until(() => status() !== "" || client.isClosed());
  return status();
}

describe.each(["HTTP", "HTTPS"])("a full %s server", (protocol) => {
  async function start(connections: number) {
    const advance = freezeTime();
    const secure = protocol === "HTTPS" && { tls: { cert, key } };
    const options = { token: "all", readToken: "read", limits: { connections }, ...secure };
    const { agent, port } = await serve(options);
    const accepted: Socket[] = [];
    const onAccept = (message: unknown) => accepted.push((message as { socket: Socket }).socket);
    subscribe("net.server.socket", onAccept);
    onTestFinished(() => void unsubscribe("net.server.socket", onAccept));

    const open = async (text: string) => {
      const address = { port, host: "127.0.0.1" };
      const socket = secure ? connectTls({ ...address, ca: cert }) : connect(address);
      onTestFinished(() => void socket.destroy());
      const client = rawClient(socket, "");
      return { ...client, status: await statusOf(client, text) };
    };
    /** Sends text, and waits until the server has read it. */
    const deliver = async ({ socket }: RawClient, text: string): Promise<void> => {
      const peer = accepted.find(({ remotePort }) => remotePort === socket.localPort);
      const before = peer?.bytesRead;
      socket.write(text);
      await until(() => peer?.bytesRead !== before || socket.destroyed);
    };
    return { agent, advance, open, deliver };
  }

  it("evicts only the connection that has been idle longest", async () => {
    const { advance, open } = await start(3);
    const pool = [await open(MEMBERS), await open(MEMBERS), await open(MEMBERS)] as const;
    advance(10);
    for (const reused of [pool[0], pool[2]]) await statusOf(reused, MEMBERS);
    advance(5_000);

    expect((await open(HEALTH)).status).toBe("200");

    const statuses = await Promise.all(pool.map((client) => statusOf(client, MEMBERS)));
    expect(statuses).toEqual(["200", "", "200"]);
  });

  it("evicts a connection only after more than a second of idleness", async () => {
    const { advance, open } = await start(1);
    await open(MEMBERS);

    advance(1_000);
    expect((await open(HEALTH)).status).toBe("");
    advance(1);
    expect((await open(HEALTH)).status).toBe("200");
  });

  it("evicts unauthenticated connections first", async () => {
    const { advance, open } = await start(2);
    const idle = await open(MEMBERS);
    advance(5_000);

    for (let count = 0; count < 3; count += 1) expect((await open(HEALTH)).status).toBe("200");

    expect(await statusOf(idle, MEMBERS)).toBe("200");
  });

  it.each([
    ["half of a request's headers", MEMBERS.slice(0, 20)],
    ["half of a request's body", `${request("POST /v1/join", { bodyBytes: 2 })}{`],
    ["a request that is waiting", request("GET /v1/services")],
    ["a quiet stream", request("GET /v1/events")],
  ])("keeps a reused connection with %s", async (_, text) => {
    const { agent, advance, open, deliver } = await start(1);
    agent.hold = { released: new Promise(() => {}) };
    const busy = await open(MEMBERS);
    await deliver(busy, text);
    advance(5_000);

    expect([(await open(HEALTH)).status, busy.isClosed()]).toEqual(["", false]);
  });

  it("keeps a connection whose response is still being sent", async () => {
    const { agent, advance, open } = await start(1);
    vi.spyOn(agent, "stats").mockResolvedValue({ big: { text: "x".repeat(16 * 2 ** 20) } });
    const slow = await open(MEMBERS);
    slow.socket.once("data", () => slow.socket.pause());
    await statusOf(slow, request("GET /v1/agent"));
    advance(5_000);

    expect((await open(HEALTH)).status).toBe("");
  });

  it("evicts a connection whose request body arrived after the response", async () => {
    const { advance, open, deliver } = await start(1);
    await deliver(await open(request("GET /v1/members", { bodyBytes: 2 })), "{}");
    advance(5_000);

    expect((await open(HEALTH)).status).toBe("200");
  });

  it("evicts within the read token's share, but never a stream or another role", async () => {
    const { advance, open } = await start(16);
    const operator = await open(MEMBERS);
    const stream = await open(request("GET /v1/events", { token: "read" }));
    advance(10);
    const idle = await open(READ_MEMBERS);
    advance(5_000);
    await Promise.all(Array.from({ length: 12 }, () => open(READ_MEMBERS)));

    expect((await open(READ_MEMBERS)).status).toBe("200");
    expect((await open(READ_MEMBERS)).status).toBe("503");

    expect(await statusOf(idle, READ_MEMBERS)).toBe("");
    expect([await statusOf(operator, MEMBERS), stream.isClosed()]).toEqual(["200", false]);
  });
});

describe("Connections", () => {
  const limits = { connections: 1, pipelinedRequests: 2, pipelinedBytes: 100, unreadBytes: 100 };

  /** A socket whose `close` event has not been emitted yet when the next one is accepted. */
  function socketFrom(remotePort: number): Socket {
    const fields = { remoteAddress: "127.0.0.1", remotePort, bytesRead: 0, destroyed: false };
    const socket = Object.assign(new EventEmitter(), fields, {
      destroy: () => void (socket.destroyed = true),
    });
    return socket as unknown as Socket;
  }

  it("stays within the limit when several connections arrive at once", () => {
    const connections = new Connections(limits);
    const sockets = [1, 2, 3].map(socketFrom);

    for (const socket of sockets) connections.of(socket);

    expect(sockets.filter(({ destroyed }) => !destroyed)).toHaveLength(limits.connections);
  });

  it("keeps a connection whose pipelined request arrived before the last response", async () => {
    const advance = freezeTime();
    const connections = new Connections(limits);
    const busy = connections.of(socketFrom(1));
    busy?.takeRole("operator");
    busy?.enqueue(() => Promise.resolve());
    await new Promise<void>((started) => busy?.enqueue(() => new Promise(() => started())));
    advance(5_000);

    expect(connections.of(socketFrom(2))).toBeUndefined();
  });
});
