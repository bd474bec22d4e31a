import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startHttpServer } from "../../../src/http/server/http-server.ts";
import { parseListenAddress } from "../../../src/listen-address.ts";
import { ScriptedAgent } from "../../support/scripted-agent.ts";
import { freezeTime } from "../../support/freeze-time.ts";
import { serve, soon } from "../../support/http-harness.ts";

const HEALTH = "GET /healthz HTTP/1.1\r\n\r\n";
const MEMBERS = "GET /v1/members HTTP/1.1\r\nAuthorization: Bearer secret\r\n\r\n";

describe("the HTTP server", () => {
  it.each([
    [
      "0.0.0.0:0",
      "",
      "",
      "Set rpc_auth_file (-rpc-auth-file) on the agent, or listen on 127.0.0.1",
    ],
    ["127.0.0.1:0", "same", "same", "must differ from the RPC token"],
  ])("does not listen at %s with the tokens %j and %j", async (address, token, readToken, text) => {
    const options = { agent: new ScriptedAgent(), names: [], onFault: vi.fn<() => void>() };
    const listen = parseListenAddress(address, 1);

    await expect(startHttpServer({ ...options, listen, token, readToken })).rejects.toThrow(text);
  });

  it("warns at startup if it is less restricted than the RPC server", async () => {
    expect((await serve({ isRpcPrivate: true })).warnings).toEqual([
      expect.stringMatching(/even though RPC is restricted\. Set rpc_auth_file/),
    ]);
    expect((await serve({ isRpcPrivate: true, token: "secret" })).warnings).toEqual([]);
  });

  it("does not modify global variables", async () => {
    const before = [globalThis.Request, globalThis.Response];

    await serve();

    expect([globalThis.Request, globalThis.Response]).toEqual(before);
  });

  it.each(["GET /v1/keys HTTP/1.1", "GET /v1/events HTTP/1.1", "GET /none HTTP/1.1", "HELLO"])(
    "sets no-store and nosniff on the response to %s",
    async (line) => {
      const client = (await serve()).talk(`${line}\r\n\r\n`);

      await expect.poll(client.text, soon).toContain("x-content-type-options: nosniff\r\n");
      expect(client.text()).toContain("cache-control: no-store\r\n");
    },
  );

  it.each([
    ["OPTIONS / HTTP/1.0", 200],
    // Bun's HTTP parser rejects the target `*` before our code sees the request.
    ["OPTIONS * HTTP/1.0", process.versions["bun"] === undefined ? 200 : 400],
    ["OPTIONS /healthz HTTP/1.0", 200],
    ["OPTIONS /readyz HTTP/1.0", 503],
    ["GET /healthz HTTP/1.0", 200],
    ["HEAD /healthz?t=1 HTTP/1.1", 200],
    ["GET / HTTP/1.1\r\nHost: 10.0.1.185:8373\r\nUser-Agent: ELB-HealthChecker/2.0", 200],
    ["GET / HTTP/1.1\r\nHost: 10.0.1.185\r\nUser-Agent: GoogleHC/1.0", 200],
  ])("responds to the health request %j with %i", async (request, status) => {
    const { agent, talk } = await serve({ token: "secret" });
    agent.link = { isReady: false, isAnswering: true, fault: "it has met nobody" };

    await expect.poll(talk(`${request}\r\n\r\n`).text, soon).toMatch(`HTTP/1.1 ${status} `);
  });

  it.each([
    ["POST /v1/members", "GET, HEAD"],
    ["POST /healthz", "GET, HEAD, OPTIONS"],
    ["PUT /v1/events", "GET, HEAD, POST"],
    ["POST /ui/", "GET, HEAD"],
  ])("rejects %s, and lists the allowed methods %s", async (request, methods) => {
    const client = (await serve()).talk(`${request} HTTP/1.1\r\n\r\n`);

    expect(await client.firstText).toContain(`\r\nallow: ${methods}\r\n`);
  });

  it("responds to a half-closed client even if the agent is slow", async () => {
    const { agent, talk } = await serve();
    agent.stats = () => delay(20, { agent: { name: "late" } });
    const client = talk("GET /v1/agent HTTP/1.1\r\n\r\n".repeat(2), { allowHalfOpen: true });

    client.socket.end();

    await expect.poll(client.isClosed, soon).toBe(true);
    expect(client.text().match(/"late"/g)).toHaveLength(2);
  });

  it("rejects oversized headers and malformed HTTP with problem details", async () => {
    const { talk } = await serve({ limits: { headerBytes: 2_000 } });

    const large = talk(`GET /healthz HTTP/1.1\r\nX: ${"x".repeat(2_100)}\r\n\r\n`);
    const strange = talk("HELLO\r\n\r\n");

    await expect.poll(large.text, soon).toMatch(/^HTTP\/1\.1 431 [\s\S]*problem\+json[\s\S]*2000/);
    await expect.poll(strange.text, soon).toMatch(/^HTTP\/1\.1 400 [\s\S]*problem\+json/);
  });

  it("accepts the number of headers that its 431 names, and rejects one more", async () => {
    const { talk } = await serve();
    const send = (count: number) =>
      talk(`GET /healthz HTTP/1.1\r\n${"X: y\r\n".repeat(count)}\r\n`).text;

    const rejected = send(300);
    await expect.poll(rejected, soon).toMatch(/^HTTP\/1\.1 431 [\s\S]*at most \d+ headers/);
    const limit = Number(/at most (\d+) headers/.exec(rejected())?.[1]);

    await expect.poll(send(limit), soon).toMatch(/^HTTP\/1\.1 200 /);
    await expect.poll(send(limit + 1), soon).toMatch(/^HTTP\/1\.1 431 /);
  });

  it("rejects an oversized body early, and disconnects if the body never ends", async () => {
    const { talk } = await serve({ limits: { bodyBytes: 10 } });

    const client = talk(
      "POST /v1/events HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nb\r\nhello world\r\n",
    );

    await expect.poll(client.isClosed, soon).toBe(true);
    expect(client.text()).toMatch(/^HTTP\/1\.1 413 /);
  });
});

describe("connections", () => {
  it("beyond the limit are closed if all existing connections are authenticated and recently used", async () => {
    freezeTime();
    const { talk } = await serve({ token: "secret", limits: { connections: 2 } });
    const kept = [talk(MEMBERS), talk(MEMBERS)];
    for (const { text } of kept) await expect.poll(text, soon).toContain("200 OK");

    const third = talk(MEMBERS);

    await expect.poll(third.isClosed, soon).toBe(true);
    expect([third.text(), ...kept.map(({ isClosed }) => isClosed())]).toEqual(["", false, false]);
  });

  it("that are unauthenticated are evicted at the limit, oldest first", async () => {
    const { talk } = await serve({ token: "secret", limits: { connections: 3 } });
    const [known, older] = [talk(MEMBERS), talk(HEALTH)];
    for (const { text } of [known, older]) await expect.poll(text, soon).toContain("200 OK");
    const silent = talk("");

    await expect.poll(talk(HEALTH).text, soon).toContain("ok\n");

    await expect.poll(older.isClosed, soon).toBe(true);
    expect([known.isClosed(), silent.isClosed()]).toEqual([false, false]);
  });

  it("are closed after the idle timeout", async () => {
    const idle = (await serve({ limits: { idleMs: 50 } })).talk(HEALTH);

    await expect.poll(idle.isClosed, soon).toBe(true);
    expect(idle.text()).toContain("ok\n");
  });

  it("are closed after the request timeout, even if the client keeps its end open", async () => {
    const { talk } = await serve({ limits: { requestMs: 100, connections: 1 } });
    const slow = talk(`${HEALTH}GET /healthz HTTP/1.1\r\n`, { allowHalfOpen: true });
    await expect.poll(slow.text, soon).toMatch(/HTTP\/1\.1 408 [\s\S]*within 0\.1 s/);

    await expect.poll(() => talk(MEMBERS).firstText, soon).toContain("200 OK");
  });

  it("are closed if the client does not read the response", async () => {
    const { agent, talk } = await serve({ limits: { idleMs: 50, connections: 1 } });
    const statsRequested = new Promise<void>((resolve) => {
      agent.stats = () => {
        resolve();
        return Promise.resolve({ big: { text: "x".repeat(16 * 2 ** 20) } });
      };
    });
    talk("GET /v1/agent HTTP/1.1\r\n\r\n").socket.pause();
    await statsRequested;

    await expect.poll(() => talk(HEALTH).firstText, soon).toContain("200 OK");
  });

  it("have their pipelined requests answered in order, up to a limit", async () => {
    const { talk } = await serve({ limits: { pipelinedRequests: 4 } });

    const few = talk(`${HEALTH}GET /none HTTP/1.1\r\n\r\n${HEALTH}${HEALTH}`);
    const many = talk(`GET /v1/events HTTP/1.1\r\n\r\n${HEALTH.repeat(4)}`);

    const statuses = (): unknown => few.text().match(/(?<=HTTP\/1\.1 )\d+/g);
    await expect.poll(statuses, soon).toEqual(["200", "404", "200", "200"]);
    await expect.poll(many.isClosed, soon).toBe(true);
    expect(few.isClosed()).toBe(false);
  });

  it("with thousands of pipelined requests are closed before the requests are parsed", async () => {
    const { talk } = await serve();
    let parsedCount = 0;
    const count = (): void => void (parsedCount += 1);
    subscribe("http.server.request.start", count);
    onTestFinished(() => void unsubscribe("http.server.request.start", count));

    // The stream makes the others wait. Bun would otherwise answer each before it parses the next.
    const flood = talk(`GET /v1/events HTTP/1.1\r\n\r\n${HEALTH.repeat(2_000)}`);

    await expect.poll(flood.isClosed, soon).toBe(true);
    expect(parsedCount).toBeGreaterThan(0);
    expect(parsedCount).toBeLessThan(100);
    expect(await talk(HEALTH).firstText).toContain("200 OK");
  });

  it("with few but large pipelined requests are closed too", async () => {
    const large = `GET /healthz HTTP/1.1\r\nX: ${"x".repeat(15_000)}\r\n\r\n`;

    const client = (await serve()).talk(`GET /v1/events HTTP/1.1\r\n\r\n${large.repeat(20)}`);

    await expect.poll(client.isClosed, soon).toBe(true);
  });

  it("yield to other work between expensive requests", async () => {
    const { agent, talk } = await serve();
    const clients = Array.from({ length: 6 }, () => talk(HEALTH));
    for (const { text } of clients) await expect.poll(text, soon).toContain("ok\n");
    const work: string[] = [];
    agent.stats = () => {
      work.push("request");
      setImmediate(() => work.push("other"));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
      return Promise.resolve({});
    };

    for (const { socket } of clients) socket.write("GET /v1/agent HTTP/1.1\r\n\r\n");

    await expect.poll(() => work.length, soon).toBe(12);
    expect(work.join()).not.toContain("request,request,request");
  });
});

describe("close", () => {
  function freezeTime(): void {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
  }

  /** Requests a body that is larger than the kernel's socket buffers, and does not read it. */
  async function stalledDownload() {
    const { agent, server, talk } = await serve();
    agent.stats = () => Promise.resolve({ big: { text: "x".repeat(16 * 2 ** 20) } });
    const client = talk("GET /v1/agent HTTP/1.1\r\nConnection: close\r\n\r\n");
    await client.firstText;
    client.socket.pause();
    freezeTime();
    return { client, closed: server.close(), talk };
  }

  it("stops listening at once, but lets a download finish", async () => {
    const { client, closed, talk } = await stalledDownload();
    expect(await talk(HEALTH).firstText).toBe("");

    vi.advanceTimersByTime(1_000);
    await Promise.all([closed, once(client.socket.resume(), "close")]);

    expect(client.text().trimEnd().at(-1)).toBe("}");
  });

  // Bun closes idle connections in native code, which cannot spare this one.
  if (process.versions["bun"] === undefined) {
    it("flushes a response that has already been ended", async () => {
      const { agent, server, talk } = await serve();
      agent.stats = () => Promise.resolve({ big: { text: "x".repeat(16_000) } });
      const responses: ServerResponse[] = [];
      const note = (message: unknown) =>
        responses.push((message as { response: ServerResponse }).response);
      subscribe("http.server.request.start", note);
      onTestFinished(() => void unsubscribe("http.server.request.start", note));
      const client = talk("");
      client.socket.pause().setNoDelay();
      // Fill the kernel's socket buffers with responses that are small enough to be ended at once.
      for (let count = 0; !responses.at(-1)?.writableLength; count += 1) {
        client.socket.write("GET /v1/agent HTTP/1.1\r\n\r\n");
        while (responses[count]?.writableEnded !== true) await nextTurn();
      }

      freezeTime();
      await Promise.all([server.close(), once(client.socket.resume().end(), "close")]);

      expect(client.text().split('x"').length - 1).toBe(responses.length);
    });
  }

  it("gives up on a client that does not read, well before a forced stop kills the agent", async () => {
    const { closed } = await stalledDownload();

    vi.advanceTimersByTime(2_000);

    await expect(closed).resolves.toBeUndefined();
  });
});

describe("parseListenAddress", () => {
  it.each([
    ["127.0.0.1:80", "127.0.0.1", 80, true],
    ["localhost", "localhost", 8373, true],
    ["[::1]:80", "::1", 80, true],
    ["::1", "::1", 8373, true],
    [":80", "0.0.0.0", 80, false],
    ["10.0.0.1:80", "10.0.0.1", 80, false],
    ["[::]:80", "::", 80, false],
  ])("reads %s", (text, host, port, isLoopback) => {
    expect(parseListenAddress(text, 8373)).toEqual({ text, host, port, isLoopback });
  });

  it.each(["", "1.2.3.4:5:6", "host:port", "127.0.0.1:70000", "a b:1"])("rejects %j", (text) => {
    expect(() => parseListenAddress(text, 8373)).toThrow(/HOST:PORT/);
  });
});
