/** A small `Buffer` that outlives its request must not keep a block of Node's pool in memory. */
import { once } from "node:events";
import { connect, Socket } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  cnameRecord,
  nameRecord,
  soaRecord,
  srvRecord,
  txtRecord,
} from "../src/dns/dns-records.ts";
import { listenTcp } from "../src/dns/tcp-listener.ts";
import { serialiseArray } from "../src/http/routes/json-array.ts";
import { serialiseServices } from "../src/http/routes/services-json-cache.ts";
import { payloadBytes } from "../src/http/schemas.ts";
import { bundledUiFiles } from "../src/http/server/ui-files.ts";
import { member } from "./support/members.ts";
import { ScriptedAgent } from "./support/scripted-agent.ts";

/** Returns how many bytes a view keeps in memory beyond its own. */
function spareBytes(bytes: unknown): number {
  if (!(bytes instanceof Uint8Array)) return expect.unreachable();
  return bytes.buffer.byteLength - bytes.length;
}

describe("DNS", () => {
  const target = ["a", "node", "serf"];

  it.each(
    Object.entries({
      CNAME: cnameRecord("db.example"),
      PTR: nameRecord("PTR", target),
      SOA: soaRecord(["serf"], { serial: 1, ttlSeconds: 0 }),
      SRV: srvRecord({ port: 80, weight: 1, target, address: new Uint8Array(4) }),
      TXT: txtRecord("role=web"),
    }),
  )("retains only the bytes of a %s record", (_, { data }) => {
    expect(spareBytes(data)).toBe(0);
  });

  it("retains only the bytes of a TCP query and of its queued response", async () => {
    const answer = vi.fn<(query: Buffer) => Promise<Buffer>>(async () => Buffer.from("response"));
    const listener = await listenTcp({
      host: "127.0.0.1",
      port: 0,
      respond: answer,
      onError: (error) => expect.fail(error.message),
    });
    onTestFinished(() => listener.close());
    const client = connect(listener.port, "127.0.0.1").end(Uint8Array.of(0, 2, 1, 1));
    const write = vi.spyOn(Socket.prototype, "write");
    onTestFinished(() => write.mockRestore());

    await once(client, "data");
    client.destroy();

    expect(spareBytes(answer.mock.calls[0]?.[0])).toBe(0);
    const sent = write.mock.contexts.findIndex(
      (each) => (each as Socket).localPort === listener.port,
    );
    expect(spareBytes(write.mock.calls[sent]?.[0])).toBe(0);
  });
});

describe("HTTP", () => {
  it("caches only the bytes of the service list and of each service", async () => {
    const agent = new ScriptedAgent();
    agent.list = [member("a", { "service.web": "80:passing" })];
    const services = agent.known.services();
    const concat = vi.spyOn(Buffer, "concat");
    onTestFinished(() => concat.mockRestore());

    const body = await serialiseServices(services);

    expect(spareBytes(body)).toBe(0);
    const pieces = concat.mock.lastCall?.[0] ?? [];
    expect(spareBytes(pieces.find((piece) => String(piece).includes('"web"')))).toBe(0);
  });

  it("queues only the bytes of a short array", async () => {
    expect(spareBytes(await serialiseArray(() => [() => ({})]))).toBe(0);
  });

  it("retains only the bytes of a query's binary payload", () => {
    expect(spareBytes(payloadBytes({ payloadBase64: "AAEC" }))).toBe(0);
  });

  it("retains only the bytes of a small dashboard file", () => {
    expect(spareBytes(bundledUiFiles({ "index.html": "<p>" })?.get("")?.body)).toBe(0);
  });
});
