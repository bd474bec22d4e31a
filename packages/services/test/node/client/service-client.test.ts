import { getEventListeners, once } from "node:events";
import type { IncomingMessage } from "node:http";
import { PassThrough, Readable, Stream } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { serviceClient, type ServiceClientOptions } from "@x/services/node";
import { followedServices } from "../../../src/node/followed-services.ts";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  clientOf,
  DEAD,
  frozen,
  POST,
  resetting,
  serve,
  SOURCE,
  unavailable,
} from "../../support/client-fixtures.ts";
import { webCatalogue } from "../../support/listed-services.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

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

  it("counts a 429 as a failure, but does not retry it", async () => {
    const client = clientOf([
      await serve((response) => response.writeHead(429).end()),
      await serve(),
    ]);
    const statuses = [];
    for (let count = 0; count < 4; count += 1) statuses.push((await client.fetch("/")).status);
    expect(statuses).toEqual([429, 429, 429, 200]);
  });

  it.each([
    [{}, 3, 2],
    [{}, 0, 1],
    [POST, 3, 1],
  ])(
    "sends %j with %i retries %i time(s) to a lone instance that resets",
    async (init, retries, count) => {
      const server = await resetting();
      await expect(clientOf([server], { retries }).fetch("/", init)).rejects.toThrow(
        "fetch failed",
      );
      expect(server.requests).toHaveLength(count);
    },
  );

  it("survives a whole pool of stale keep-alive connections to a lone instance", async () => {
    const lone = await serve();
    const client = clientOf([lone]);
    const burst = () =>
      Promise.all(Array.from({ length: 60 }, async () => (await client.fetch("/")).text()));
    await burst();
    await nextTurn();
    lone.server.closeAllConnections();
    expect(new Set(await burst())).toEqual(new Set(["ok"]));
  });

  it.each([
    [
      "for url (http://127.0.0.1:1/): client error (Connect): tcp connect error: Connection refused (os error 111)",
      true,
    ],
    [
      "from 127.0.0.1:39658 for http://127.0.0.1:1/ (127.0.0.1:1): client error (SendRequest): connection closed before message completed",
      false,
    ],
  ])("understands Deno's error sending a request %s", async (detail, wasRefused) => {
    const cause = new Error(`error sending request ${detail}`);
    const fetch = vi
      .fn<() => Promise<Response>>()
      .mockRejectedValue(new TypeError("fetch failed", { cause }));
    await expect(clientOf([{ port: 1 }, { port: 2 }], { fetch }).fetch("/", POST)).rejects.toThrow(
      "fetch failed",
    );
    expect(fetch).toHaveBeenCalledTimes(wasRefused ? 2 : 1);
    fetch.mockClear();
    await expect(clientOf([{ port: 1 }], { fetch }).fetch("/")).rejects.toThrow("fetch failed");
    expect(fetch).toHaveBeenCalledTimes(wasRefused ? 1 : 2);
  });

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

describe("reused arguments", () => {
  it("retries with the headers and body that the call was given", async () => {
    const good = await serve((response, { headers }) => response.end(headers["user"]));
    const [record, headers] = [{ user: "alice" }, new Headers({ user: "alice" })];
    const pair: [string, string] = ["user", "alice"];
    const bytes = new TextEncoder().encode("-alice");
    const [query, form] = [new URLSearchParams(record), new FormData()];
    form.set("user", "alice");
    const calls = [
      { headers, body: query },
      { headers: record, body: form },
      { headers: [pair], body: bytes.subarray(1) },
      { headers, body: bytes.buffer },
    ].map(async (init) => (await clientOf([DEAD, good]).fetch("/", { ...POST, ...init })).text());

    for (const each of [headers, query, form]) each.set("user", "bob");
    record.user = pair[1] = "bob";
    bytes.fill(0);

    expect(await Promise.all(calls)).toEqual(calls.map(() => "alice"));
    expect(good.requests).toEqual(calls.map(() => expect.stringContaining("alice")));
    expect(good.requests).toContain("POST / alice");
  });

  it("passes a stream that calls itself FormData to a custom fetch unchanged", async () => {
    // This is the shape of a body from the `form-data` package, which node-fetch accepts.
    const body = Object.assign(new Stream(), { [Symbol.toStringTag]: "FormData" });
    const sent: unknown[] = [];
    const client = clientOf([DEAD], {
      fetch: async (_, init) => new Response(String(sent.push(init.body))),
    });

    await client.fetch("/", { method: "POST", body: body as never });

    expect(sent).toHaveLength(1);
    expect(sent[0]).toBe(body);
  });

  it("gives a custom fetch plain headers that it can spread", async () => {
    const client = clientOf([DEAD], {
      fetch: async (_, init) => Response.json({ ...init.headers }),
    });
    const headers = { User: "alice" };
    expect(await (await client.fetch("/", { headers })).json()).toEqual(headers);
  });
});

describe.each([
  ["a Node stream", (source: Readable) => source],
  ["a web stream", (source: Readable) => Readable.toWeb(source)],
  ["a generator", (source: Readable) => source.iterator()],
])("an upload from %s", (_, bodyOf) => {
  const disconnect = Object.assign(new Error("aborted"), { code: "ECONNRESET" });

  it.each<[string, boolean, (source: Readable, request: IncomingMessage) => void]>([
    ["its source fails", false, (source) => source.destroy(disconnect)],
    ["its source is closed", false, (source) => source.destroy()],
    ["the instance resets", true, (_source, request) => request.destroy()],
  ])("counts against the instance when %s: %s", async (_title, isEjected, interrupt) => {
    const first = await serve();
    const client = clientOf([first, DEAD]);
    for (let count = 0; count < 3; count += 1) {
      const source = new PassThrough();
      source.write("start");
      first.server.once("request", (request) => interrupt(source, request));
      const call = client.fetch("/", { ...POST, duplex: "half", body: bodyOf(source) });
      await expect(call).rejects.toBeInstanceOf(Error);
    }
    expect(await client.nextPort()).toBe(isEjected ? DEAD.port : first.port);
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
  });

  it("ejects an instance after three timeouts, and not before", async () => {
    const client = clientOf([{ port: 1 }, { port: 2 }], { attemptTimeoutMs: 100 });
    const nextPortAfter = async (length: number) => {
      const calls = Array.from({ length }, () => client.call(() => new Promise(() => {})));
      client.timeOut();
      await Promise.allSettled(calls);
      return client.nextPort();
    };
    expect([await nextPortAfter(2), await nextPortAfter(3)]).toEqual([1, 2]);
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
  it("logs an instance once a minute, however often it is ejected", async () => {
    const warn = vi.fn<(line: string) => void>();
    let nowMs = 0;
    const clock = { nowMs: () => nowMs, startTimer: () => ({ cancel() {} }) };
    const client = clientOf([DEAD], { clock, log: { ...console, warn } });

    for (; nowMs < 60_000; nowMs += 6_000)
      await Promise.allSettled([client.fetch("/"), client.fetch("/")]);

    expect(warn).toHaveBeenCalledExactlyOnceWith(
      expect.stringMatching(/Ejected "web" on .*:4\) after a refused connection$/),
    );
    await Promise.allSettled([client.fetch("/")]);
    expect(warn).toHaveBeenCalledTimes(2);
  });

  it("warns that the timeout option of a single request has no effect", async () => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => emitWarning.mockRestore());

    await clientOf([await serve()]).fetch("/", { timeout: 5 } as RequestInit);

    expect(emitWarning.mock.calls.join()).toContain("did you mean attemptTimeoutMs");
  });

  it.each([
    [{ timeout: 5 }, "attemptTimeoutMs"],
    [{ tags: ["v2"] }, "ignores tags"],
    [{ preferTag: "rank=0" }, 'a tag named "rank=0"'],
  ])("warns that %j has no effect", (options, advice) => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => emitWarning.mockRestore());

    clientOf([DEAD], options as ServiceClientOptions);

    expect(emitWarning.mock.calls.join()).toContain(advice);
  });
});
