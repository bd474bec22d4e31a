import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { describe, expect, it } from "vitest";
import { announceService, startSerf } from "@x/serf/node";
import { decodeDocument, DOCUMENT_QUERY, DOCUMENT_TAG, instancesOf } from "@x/serf/services";
import { createTestNetwork } from "@x/serf/testing";

describe("announceService", () => {
  it("announces, and stops in the order: drain, wait, leave, close", async () => {
    await using network = createTestNetwork();
    const [client, web] = await network.startCluster(["client", "web-1"]);
    const state = () => instancesOf(client.member("web-1") ?? client.localMember)[0]?.state;

    const stop = await network.until(announceService(web, { name: "web", port: 8080 }));
    expect(state()).toBe("passing");
    const stopped = stop();
    await network.advance(1_200);
    expect(state()).toBe("draining");
    await network.until(Promise.all([stopped, stop()]));

    expect([state(), web.state]).toEqual(["left", "shutdown"]);
  });

  it("gives readers the document of an instance that tags cannot describe", async () => {
    await using network = createTestNetwork();
    const [client, web] = await network.startCluster(["client", "web-1"]);
    const meta = { notes: "x".repeat(5_000) };
    await network.until(announceService(web, { name: "web", port: 8080, tags: ["v2"], meta }));
    const [hash] = (client.member("web-1")?.tags[DOCUMENT_TAG] ?? "").split(":");

    const query = client.query(DOCUMENT_QUERY, `${hash} 0`, { filterNodes: ["web-1"] });
    const { payload } = (await network.until(query[Symbol.asyncIterator]().next())).value;

    expect(decodeDocument(payload.subarray(payload.indexOf(10) + 1))).toMatchObject([
      { service: "web", port: 8080, serviceTags: ["v2"], meta },
    ]);
    await expect(announceService(web, { name: "admin", port: 81 })).rejects.toThrow(
      "second service",
    );
  });

  it("takes the port of a server, and lets its requests end", async () => {
    const serf = await startSerf({ name: "web-1", bind: "127.0.0.1:0", leavePropagateDelayMs: 0 });
    const server = createServer().listen(0, "127.0.0.1");
    const stop = await announceService(serf, { name: "web", server, drainMs: 0 });
    const answer = fetch(`http://127.0.0.1:${instancesOf(serf.localMember)[0]?.port}/`);
    const [, response] = (await once(server, "request")) as [unknown, ServerResponse];

    const stopped = stop();
    await expect.poll(() => server.listening).toBe(false);
    expect(serf.state).toBe("alive");
    response.end("done");
    await stopped;

    expect([await (await answer).text(), serf.state]).toEqual(["done", "shutdown"]);
  });

  it("ends a request that outlasts `finishMs`, also after the member was closed", async () => {
    const serf = await startSerf({ name: "web-1", bind: "127.0.0.1:0" });
    const server = createServer().listen(0, "127.0.0.1");
    const stop = await announceService(serf, { name: "web", server, finishMs: 1 });
    const answer = fetch(`http://127.0.0.1:${instancesOf(serf.localMember)[0]?.port}/`);
    await once(server, "request");
    await serf.close();

    await Promise.all([stop(), expect(answer).rejects.toThrow("fetch failed")]);
  });
});
