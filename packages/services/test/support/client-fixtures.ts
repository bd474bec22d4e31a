/** HTTP servers on loopback, and a `serviceClient` that calls them. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { serviceClient, type ServiceClientOptions } from "@x/services/node";
import { followedServices } from "../../src/node/followed-services.ts";
import { onTestFinished } from "vitest";
import { webCatalogue } from "./listed-services.ts";

/**
 * A server that refuses connections. Port 4 is unassigned and below the ephemeral range, so no
 * other test can be listening on it.
 */
export const DEAD = { port: 4 };
export const SOURCE = { rtts: async () => [], close: async () => {} };
export const POST = { method: "POST", body: "order" };

export async function serve(
  respond: (response: ServerResponse, request: IncomingMessage) => unknown = (response) =>
    response.end("ok"),
) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then(
      (body) => {
        requests.push(`${request.method} ${request.url} ${body}`.trim());
        respond(response, request);
      },
      () => requests.push("truncated"),
    );
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { server, requests, port: (server.address() as AddressInfo).port };
}

export const unavailable = () => serve((response) => response.writeHead(503).end("busy"));
export const resetting = () => serve((response) => response.destroy());
export const frozen = () => serve(() => {});

/**
 * Creates a client that prefers the first of `servers`, unless that server has been ejected. The
 * client's timers fire only when the test calls `timeOut()`.
 */
export function clientOf(servers: { port: number }[], options: ServiceClientOptions = {}) {
  const instances = servers.map(({ port }, index) => ({ port, tags: { rank: String(index) } }));
  const catalogue = webCatalogue(instances, { rank: "0" });
  const services = followedServices(catalogue, SOURCE);
  const timers = new Set<() => void>();
  const startTimer = (callback: () => void) => {
    timers.add(callback);
    return { cancel: () => void timers.delete(callback) };
  };
  const clock = { nowMs: () => 0, startTimer };
  const client = serviceClient(services, "web", { preferTag: "rank", clock, ...options });
  return {
    ...client,
    catalogue,
    setStatus(name: string, status: string) {
      catalogue.update({ members: [{ name, tags: {}, ...catalogue.member(name), status }] }, 0);
    },
    timeOut: () => timers.forEach((callback) => callback()),
    nextPort: () => client.call(({ port }) => port),
  };
}
