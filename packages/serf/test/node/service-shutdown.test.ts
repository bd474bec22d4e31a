import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import http2 from "node:http2";
import type { AddressInfo, Server } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { announceService, withdrawService } from "@x/serf/node";
import { followServices } from "@x/serf/services/node";
import { createTestNetwork } from "@x/serf/testing";

/** Announces the server as the instance `blue`. */
async function serve(server: Server) {
  const network = createTestNetwork();
  onTestFinished(() => network[Symbol.asyncDispose]());
  onTestFinished(() => void server.close());
  const [serf, peer] = await network.startCluster(["web-1", "peer"]);
  const services = await followServices(peer);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const announce = (id: string) =>
    network.until(announceService(serf, { name: "web", id, server, address: "127.0.0.1" }));
  const stop = await announce("blue");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const states = () => services.instancesOn("web-1").map(({ id, state }) => `${id} ${state}`);
  return { network, serf, announce, stop, url, states };
}

describe("stop()", () => {
  it("ends keep-alive on pending and new responses from the start of the drain", async () => {
    const server = createServer(({ url }, response) => url === "/slow" || response.end());
    const { network, stop, url } = await serve(server);
    const before = await fetch(url);
    const pending = fetch(`${url}slow`);
    const [, slow] = (await once(server, "request")) as [unknown, ServerResponse];

    const stopped = stop();
    slow.end();
    const responses = [before, await pending, await fetch(url)];
    await network.until(stopped);

    expect(responses.map(({ headers }) => headers.get("connection"))).toEqual([
      "keep-alive",
      "close",
      "close",
    ]);
  });

  it("lets a handler pass header pairs to writeHead during the drain", async () => {
    const server = createServer();
    const { network, stop, url } = await serve(server);
    const stopped = stop();
    const pending = fetch(url);
    const [, response] = (await once(server, "request")) as [unknown, ServerResponse];

    response.writeHead(200, [...new Headers({ etag: "v1" })]).end();

    const { headers } = await pending;
    expect([headers.get("etag"), headers.get("connection")]).toEqual(["v1", "close"]);
    await network.until(stopped);
  });

  it("sends GOAWAY, and lets an open HTTP/2 stream finish", async () => {
    const server = http2.createServer();
    const { network, stop, url } = await serve(server);
    const session = http2.connect(url);
    const [goaway, response] = [
      once(session, "goaway"),
      once(session.request().resume(), "response"),
    ];
    const [stream] = (await once(server, "stream")) as [http2.ServerHttp2Stream];

    const stopped = stop();
    await network.until(() => !server.listening);
    const [code] = await goaway;
    stream.respond({ ":status": 204 });

    expect([code, (await response)[0][":status"]]).toEqual([0, 204]);
    await network.until(stopped);
  });
});

describe("withdrawService", () => {
  it("drains only its instance, and closes a shared server with the last one", async () => {
    const server = createServer();
    const { announce, network, serf, states } = await serve(server);
    await announce("green");

    const withdrawn = Promise.all([withdrawService(serf, "blue"), withdrawService(serf, "blue")]);
    await network.advance(1_000);
    expect(states()).toEqual(["blue draining", "green passing"]);
    await network.until(withdrawn);
    await network.advance(1_000);
    expect([states(), server.listening]).toEqual([["green passing"], true]);
    await network.until(withdrawService(serf, "green"));

    expect([serf.localMember.tags, serf.state, server.listening]).toEqual([{}, "alive", false]);
    await expect(withdrawService(serf, "green")).rejects.toThrow("has not announced");
  });

  it.each(["withdrawn", "stopped"])(
    "keeps draining a shared server for an instance that is %s later",
    async (how) => {
      const server = createServer((_, response) => response.end());
      const { announce, network, serf, url } = await serve(server);
      const stopGreen = await announce("green");

      const blue = withdrawService(serf, "blue");
      await network.advance(1_200);
      const green = how === "stopped" ? stopGreen() : withdrawService(serf, "green");
      await network.until(blue);

      expect((await fetch(url)).headers.get("connection")).toBe("close");
      await network.until(green);
      expect(server.listening).toBe(false);
    },
  );

  it("spares an instance that takes over the ID during the drain", async () => {
    const server = createServer();
    const { announce, network, serf, states } = await serve(server);

    const withdrawn = withdrawService(serf, "blue");
    await announce("blue");
    await network.until(withdrawn);

    expect([states(), server.listening]).toEqual([["blue passing"], true]);
  });
});
