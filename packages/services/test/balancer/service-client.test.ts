import { getEventListeners, once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { serviceClient, type ServiceClientOptions } from "@x/services/node";
import { followedServices } from "@x/services/node/internal";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { webCatalogue } from "../support/listed-services.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/**
 * A server that refuses connections. Port 4 is unassigned and below the ephemeral range, so no
 * other test can be listening on it.
 */
const DEAD = { port: 4 };
const SOURCE = { rtts: async () => [], close: async () => {} };
const POST = { method: "POST", body: "order" };

async function serve(
  respond: (response: ServerResponse, request: IncomingMessage) => unknown = (response) =>
    response.end("ok"),
) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push(`${request.method} ${request.url} ${body}`.trim());
      respond(response, request);
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { server, requests, port: (server.address() as AddressInfo).port };
}

const unavailable = () => serve((response) => response.writeHead(503).end("busy"));
const resetting = () => serve((response) => response.destroy());
const frozen = () => serve(() => {});

/**
 * Creates a client that prefers the first of `servers`, unless that server has been ejected. The
 * client's timers fire only when the test calls `timeOut()`.
 */
function clientOf(servers: { port: number }[], options: ServiceClientOptions = {}) {
  const instances = servers.map(({ port }, index) => ({ port, tags: { rank: String(index) } }));
  const services = followedServices(webCatalogue(instances, { rank: "0" }), SOURCE);
  const timers = new Set<() => void>();
  const startTimer = (callback: () => void) => {
    timers.add(callback);
    return { cancel: () => void timers.delete(callback) };
  };
  const clock = { nowMs: () => 0, startTimer };
  const client = serviceClient(services, "web", { preferTag: "rank", clock, ...options });
  return {
    ...client,
    timeOut: () => timers.forEach((callback) => callback()),
    nextPort: () => client.call(({ port }) => port),
  };
}

describe("retries of fetch", () => {
  it.each([{}, { method: "head" }, { method: "OPTIONS" }, { ...POST, idempotent: true }])(
    "retries %j after a 503, a reset and a refused connection",
    async (init) => {
      for (const bad of [await unavailable(), await resetting(), DEAD]) {
        const response = await clientOf([bad, await serve()]).fetch("/", init);
        expect(response.status).toBe(200);
      }
    },
  );

  it.each([POST, { method: "PUT" }, { method: "DELETE" }, { idempotent: false }])(
    "retries %j only if it never connected",
    async (init) => {
      const good = await serve();
      expect((await clientOf([await unavailable(), good]).fetch("/", init)).status).toBe(503);
      await expect(clientOf([await resetting(), good]).fetch("/", init)).rejects.toThrow(
        "fetch failed",
      );
      expect(good.requests).toEqual([]);
      expect((await clientOf([DEAD, good]).fetch("/", init)).status).toBe(200);
    },
  );

  it("returns the last 5xx response with its body, and closes the earlier ones", async () => {
    let closed: Promise<unknown> | undefined;
    const endless = await serve((response) => {
      closed = once(response, "close");
      response.writeHead(500).write("…");
    });
    const response = await clientOf([endless, await unavailable()]).fetch("/");
    expect(await response.text()).toBe("busy");
    await expect(closed).resolves.toEqual([]);
  });

  it.each([
    ["a web stream", () => new Blob(["order"]).stream()],
    ["a Node stream", () => Readable.from([Buffer.from("order")])],
    [
      "a generator",
      async function* () {
        yield Buffer.from("order");
      },
    ],
  ])("never resends %s", async (_, body) => {
    const [bad, good] = [await unavailable(), await serve()];
    const init = { method: "PUT", duplex: "half", idempotent: true } as const;
    await clientOf([bad, good]).fetch("/", { ...init, body: body() });
    await expect(clientOf([DEAD, good]).fetch("/", { ...init, body: body() })).rejects.toThrow(
      "fetch failed",
    );
    expect([bad.requests, good.requests]).toEqual([["PUT / order"], []]);
  });

  it.each([{ headers: { "bad name": "" } }, { body: "in a GET" }, { headers: { upgrade: "x" } }])(
    "does not count the invalid request %j as a failure of the instance",
    async (init) => {
      const first = await serve();
      const client = clientOf([first, DEAD], { retries: 0 });
      for (let count = 0; count < 3; count += 1) {
        await expect(client.fetch("/", init)).rejects.toThrow(TypeError);
      }
      expect(await client.nextPort()).toBe(first.port);
    },
  );
});

describe("redirects", () => {
  it.each([`http://127.0.0.1:${DEAD.port}/`, "/same-instance"])(
    "runs a POST once if it is redirected to %s, where nothing listens",
    async (location) => {
      const good = await serve();
      const dying = await serve((response) => {
        dying.server.close();
        response.writeHead(303, { location, connection: "close" }).end();
      });
      await expect(clientOf([dying, good]).fetch("/", POST)).rejects.toThrow("fetch failed");
      expect([dying.requests, good.requests]).toEqual([["POST / order"], []]);
    },
  );

  it("rejects a redirect to a non-HTTP URL", async () => {
    const server = await serve((response) =>
      response.writeHead(303, { location: "data:,x" }).end(),
    );
    await expect(clientOf([server]).fetch("/", POST)).rejects.toThrow("redirect to a data: URL");
  });

  it.each([301, 302, 303, 307, 308])("follows a %i as fetch does", async (status) => {
    const echo = (response: ServerResponse, { method, headers }: IncomingMessage) =>
      response.end(
        JSON.stringify([
          method,
          headers.authorization,
          headers["content-type"],
          headers["content-length"],
        ]),
      );
    const other = await serve(echo);
    const origin = await serve((response, request) => {
      const location = { "/near": "/end", "/far": `http://127.0.0.1:${other.port}/` }[
        String(request.url)
      ];
      return location ? response.writeHead(status, { location }).end() : echo(response, request);
    });
    const summary = async (response: Response) => [
      response.url,
      response.redirected,
      await response.text(),
    ];
    for (const method of ["POST", "PUT"]) {
      const init = { method, body: "{}", headers: { authorization: "x", "content-type": "a/b" } };
      for (const path of ["/near", "/far"]) {
        const expected = await summary(await fetch(`http://127.0.0.1:${origin.port}${path}`, init));
        expect(await summary(await clientOf([origin]).fetch(path, init))).toEqual(expected);
      }
    }
  });
});

describe("timeouts and aborts", () => {
  it("retries a GET that timed out, but not a POST", async () => {
    const [bad, good] = [await frozen(), await serve()];
    const client = clientOf([bad, good], { attemptTimeoutMs: 100 });
    const calls = Promise.allSettled([client.fetch("/"), client.fetch("/", POST)]);
    await vi.waitUntil(() => bad.requests.length === 2, 10_000);
    client.timeOut();
    expect(await calls).toMatchObject([
      { value: { status: 200 } },
      { reason: { code: "attempt-timeout", service: "web" } },
    ]);
    expect(good.requests).toEqual(["GET /"]);
    expect(await client.nextPort()).toBe(good.port);
  });

  it("stops the timeout when the headers arrive, while the caller can still abort the body", async () => {
    const client = clientOf([await serve((response) => response.write("…"))]);
    const caller = new AbortController();
    const body = (await client.fetch("/", { attemptTimeoutMs: 100, signal: caller.signal })).text();
    client.timeOut();
    collectGarbage();
    caller.abort(new Error("caller gave up"));
    await expect(body).rejects.toThrow("caller gave up");
  });

  it("keeps a caller's timeout signal alive, and does not count its abort as a failure of the instance", async () => {
    const bad = await frozen();
    const client = clientOf([bad, await serve()], { attemptTimeoutMs: 60_000 });
    const call = client.fetch("/", { signal: AbortSignal.timeout(100) });
    setImmediate(collectGarbage);
    await expect(call).rejects.toMatchObject({ name: "TimeoutError" });
    expect(await client.nextPort()).toBe(bad.port);
  });

  it("leaves no listener on a long-lived signal", async () => {
    const { signal } = new AbortController();
    const server = await serve((response) => response.setHeader("connection", "close").end("ok"));
    const client = clientOf([server]);
    const read = async () => (await client.fetch("/", { signal })).text();
    await Promise.all(Array.from({ length: 20 }, read));
    await vi.waitFor(() => {
      collectGarbage();
      expect(getEventListeners(signal, "abort")).toEqual([]);
    }, 10_000);
  });
});

describe("call", () => {
  const failOnFirst = ({ port }: { port: number | undefined }) => {
    if (port === 1) throw Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
    return port;
  };
  const pair = () => clientOf([{ port: 1 }, { port: 2 }]);

  it("retries only if it is idempotent, but always ejects", async () => {
    expect(await pair().call(failOnFirst, { idempotent: true })).toBe(2);
    const client = pair();
    await expect(client.call(failOnFirst)).rejects.toThrow("refused");
    expect(await client.nextPort()).toBe(2);
  });

  it("does not eject after a single application error", async () => {
    const client = pair();
    await expect(client.call(() => JSON.parse("{"))).rejects.toThrow(SyntaxError);
    expect(await client.nextPort()).toBe(1);
  });

  it("times out a function that ignores its signal", async () => {
    const client = pair();
    const signals: AbortSignal[] = [];
    const call = client.call(
      (_, signal) => (signals.push(signal) === 1 ? new Promise<string>(() => {}) : "rows"),
      { idempotent: true, attemptTimeoutMs: 100 },
    );
    client.timeOut();
    expect(await call).toBe("rows");
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
  });
});

describe("arguments", () => {
  it.each(["//evil.test/", "/\\evil.test", "/@evil.test", "/\t/evil.test", "/../..//evil.test"])(
    "sends the path %j to the instance",
    async (path) => {
      const fetch = async (url: string) => new Response(new URL(url).origin);
      const services = followedServices(webCatalogue([{ ownAddress: "fd00::1" }]), SOURCE);
      const response = await serviceClient(services, "WEB", { fetch, scheme: "https" }).fetch(path);
      expect(await response.text()).toBe("https://[fd00::1]:1");
    },
  );

  it.each(["@evil.test/", ".evil.test", "0/", "http://evil.test/", ""])(
    "rejects the path %j",
    async (path) => {
      const client = clientOf([DEAD], { fetch: async () => new Response() });
      await expect(client.fetch(path)).rejects.toThrow('starts with "/"');
    },
  );

  it("takes the method and body from a Request", async () => {
    const server = await serve();
    await clientOf([server]).fetch("/orders", new Request("http://proxy.test/", POST));
    expect(server.requests).toEqual(["POST /orders order"]);
  });

  it("reports the service and the list state when there is no instance", async () => {
    const list = { state: "unknown", explanation: "no seed has responded" } as const;
    const client = serviceClient(followedServices(webCatalogue([]), { ...SOURCE, list }), "web");
    await expect(client.fetch("/")).rejects.toMatchObject({
      code: "no-instance",
      service: "web",
      listState: "unknown",
      message: 'Service "web" has no instances. The service list is unknown: no seed has responded',
    });
  });

  it("explains a missing await and invalid options", () => {
    expect(() => serviceClient(Promise.resolve() as never, "web")).toThrow("awaited result");
    expect(() => clientOf([], { attemptTimeoutMs: Number.NaN })).toThrow("attemptTimeoutMs must");
    expect(() => clientOf([], { retries: -1 })).toThrow("retries must");
  });
});

describe("diagnostics", () => {
  it("logs an ejection once, however many calls fail", async () => {
    const warn = vi.fn<(line: string) => void>();
    const client = clientOf([DEAD], { log: { ...console, warn } });

    await Promise.allSettled([client.fetch("/"), client.fetch("/")]);

    expect(warn).toHaveBeenCalledExactlyOnceWith(
      expect.stringMatching(/Ejected "web" on .*:4\) after a refused connection$/),
    );
  });

  it.each([
    [{ timeout: 5 }, "attemptTimeoutMs"],
    [{ preferTag: "rank=0" }, 'a tag named "rank=0"'],
  ])("warns that %j has no effect", (options, advice) => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => emitWarning.mockRestore());

    clientOf([DEAD], options as ServiceClientOptions);

    expect(emitWarning.mock.calls.join()).toContain(advice);
  });
});
