import { createHash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { ServiceClientOptions } from "@x/services/node";
import { describe, expect, it, vi } from "vitest";
import { clientOf, DEAD, frozen, POST, serve, unavailable } from "../support/client-fixtures.ts";

describe("redirects", () => {
  const redirectingTo = ({ port }: { port: number }) =>
    serve((response) => response.writeHead(302, { location: `http://127.0.0.1:${port}/` }).end());
  const withToken: ServiceClientOptions = {
    fetch: (url, init) => fetch(url, { ...init, headers: { authorization: "secret" } }),
  };

  it.each([
    ["GET", {}],
    ["POST", {}],
    ["GET", withToken],
  ])("does not blame the instance if the target of a %s fails (%#)", async (method, options) => {
    for (const target of [DEAD, await unavailable()]) {
      const first = await redirectingTo(target);
      const client = clientOf([first, DEAD], { ...options, retries: 0 });
      await Promise.allSettled([1, 2, 3].map(() => client.fetch("/", { method })));
      expect(await client.nextPort()).toBe(first.port);
    }
  });

  it("does not mistake a port that a custom fetch has rewritten for a redirect", async () => {
    const { port } = await serve();
    const client = clientOf([{ port: 1 }, { port: 2 }], {
      fetch: (url, init) =>
        fetch(`http://127.0.0.1:${url.endsWith(":1/") ? DEAD.port : port}/`, init),
    });

    for (let count = 0; count < 30; count += 1) await (await client.fetch("/")).text();

    expect(await client.nextPort()).toBe(2);
  });

  it("does not blame the instance if the target hangs", async () => {
    const target = await frozen();
    const first = await redirectingTo(target);
    const client = clientOf([first, DEAD], { retries: 0, attemptTimeoutMs: 100 });
    const calls = Promise.allSettled([1, 2, 3].map(() => client.fetch("/")));
    await vi.waitUntil(() => target.requests.length === 3, 10_000);
    client.timeOut();
    await calls;
    expect(await client.nextPort()).toBe(first.port);
  });

  it("keeps the token that a custom fetch adds to a GET from another origin", async () => {
    const target = await serve((response, { headers }) => response.end(headers.authorization));
    const response = await clientOf([await redirectingTo(target)], withToken).fetch("/");
    expect([response.status, await response.text()]).toEqual([200, ""]);
  });

  it("checks integrity against the final response", async () => {
    const integrity = `sha256-${createHash("sha256").update("ok").digest("base64")}`;
    const response = await clientOf([await redirectingTo(await serve())]).fetch("/", { integrity });
    expect(await response.text()).toBe("ok");
  });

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
    for (const method of ["GET", "POST", "PUT"]) {
      const body = method === "GET" ? null : "{}";
      const init = { method, body, headers: { authorization: "x", "content-type": "a/b" } };
      for (const path of ["/near", "/far"]) {
        const expected = await summary(await fetch(`http://127.0.0.1:${origin.port}${path}`, init));
        expect(await summary(await clientOf([origin]).fetch(path, init))).toEqual(expected);
      }
    }
  });
});
