import { RpcError } from "@x/agent/rpc-client";
import { describe, expect, it } from "vitest";
import type { ScriptedAgent } from "../support/scripted-agent.ts";
import { serve, soon } from "../support/http-harness.ts";

/** Builds an HTTP/1.0 request, as nginx does, so that the response is not chunked. */
function get(path: string, ...headers: readonly string[]): string {
  return `${[`GET ${path} HTTP/1.0`, ...headers].join("\r\n")}\r\n\r\n`;
}

function queryRequest(accept: string): string {
  const body = '{"name":"load","timeout":"1h"}';
  return `POST /v1/queries HTTP/1.1\r\nAccept: ${accept}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

const bodyOf = (text: string): string => text.slice(text.indexOf("\r\n\r\n") + 4);

function push(agent: ScriptedAgent, name: string): void {
  agent.events.push({ event: "user", name, fields: { name } });
}

/** Keeps queries open until they are closed. Returns a function that counts the open queries. */
function endlessQueries(agent: ScriptedAgent): () => number {
  let openCount = 0;
  agent.query = () => {
    openCount += 1;
    let end = (): void => {};
    const ended = new Promise<IteratorResult<never>>((resolve) => {
      end = () => resolve({ done: true, value: undefined });
    });
    return Promise.resolve({
      asked: [],
      droppedCount: 0,
      [Symbol.asyncIterator]: () => ({ next: () => ended }),
      close: () => {
        openCount -= 1;
        end();
      },
    });
  };
  return () => openCount;
}

describe("a stream", () => {
  it("sends its position before the first record, so a reconnecting client misses nothing", async () => {
    const { agent, talk } = await serve();
    const first = talk(get("/v1/events"));
    await expect.poll(() => bodyOf(first.text()), soon).toBe("id: 999\n\n");
    first.socket.destroy();
    push(agent, "meanwhile");

    const second = talk(get("/v1/events", "Last-Event-ID: 999"));

    await expect
      .poll(() => bodyOf(second.text()), soon)
      .toMatch(/^id: 1000\nevent: user\ndata: \{"id":1000,.*"name":"meanwhile"\}\n\n$/);
  });

  it("advances its position past filtered records", async () => {
    const { agent, talk } = await serve({ limits: { keepAliveMs: 10 } });
    const reader = talk(get("/v1/events?filter=user:deploy"));
    await expect.poll(reader.text, soon).toContain("id: 999\n\n:\n\n");

    push(agent, "other");

    await expect.poll(reader.text, soon).toContain("id: 1000\n\n:\n\n");
    expect(reader.text().match(/^(?:id|data):.*/gm)).toEqual(["id: 999", "id: 1000"]);
  });

  it("of JSON lines sends keep-alives without adding empty lines", async () => {
    const { agent, talk } = await serve({ limits: { keepAliveMs: 10 } });
    const reader = talk(get("/v1/events", "Accept: application/x-ndjson"));
    await expect.poll(reader.text, soon).toMatch(/\r\n\r\n {2,}$/);

    push(agent, "deploy");

    await expect.poll(reader.text, soon).toContain("deploy");
    const lines = bodyOf(reader.text()).split("\n").slice(0, -1);
    expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([{ id: 1000 }]);
    expect(reader.text()).toContain("last-event-id: 999\r\n");
  });

  it("of a query is kept alive while no member responds", async () => {
    const { agent, talk } = await serve({ limits: { keepAliveMs: 10 } });
    endlessQueries(agent);

    await expect.poll(talk(queryRequest("text/event-stream")).text, soon).toContain(":\n\n");
  });
});

describe("a stream slot", () => {
  it("is denied at the limit, and freed when its client disconnects", async () => {
    const { agent, talk } = await serve({ limits: { streams: 1 } });
    const first = talk(get("/v1/events"));
    await expect.poll(first.text, soon).toContain("text/event-stream");

    const second = talk(get("/v1/events"));
    await expect
      .poll(second.text, soon)
      .toMatch(/^HTTP\/1\.1 503 [\s\S]*1 open streams has been reached/);

    first.socket.destroy();
    await expect.poll(() => agent.events.readerCount, soon).toBe(0);
    // A HEAD request does not occupy a slot.
    expect(await talk("HEAD /v1/events HTTP/1.1\r\n\r\n").firstText).toContain("200 OK");
    expect(await talk(get("/v1/events")).firstText).toContain("200 OK");
  });

  it("is not taken by requests pipelined behind a stream", async () => {
    const { agent, talk } = await serve();
    const client = talk("GET /v1/events HTTP/1.1\r\n\r\n".repeat(20));
    await client.firstText;
    expect(agent.events.readerCount).toBe(1);

    client.socket.destroy();

    await expect.poll(() => agent.events.readerCount, soon).toBe(0);
  });

  it.each(["application/json", "application/x-ndjson"])(
    "is held by a query for %s only as long as its client waits",
    async (accept) => {
      const { agent, talk } = await serve({ limits: { streams: 1 } });
      const openCount = endlessQueries(agent);
      const client = talk(queryRequest(accept));
      await expect.poll(openCount, soon).toBe(1);
      expect(await talk(queryRequest(accept)).firstText).toContain("HTTP/1.1 503");

      client.socket.destroy();

      await expect.poll(openCount, soon).toBe(0);
      expect(await talk(get("/v1/events")).firstText).toContain("200 OK");
    },
  );
});

describe("a query that is answered with one JSON object", () => {
  it.each([
    ["the agent dies", 0, "client closed"],
    ["responses are dropped", 3, "the gateway dropped 3 acks and responses"],
  ])("fails with the partial result if %s", async (_, droppedCount, reason) => {
    const { agent, talk } = await serve();
    agent.query = async () => ({
      asked: ["a", "b"],
      droppedCount,
      async *[Symbol.asyncIterator]() {
        yield { kind: "ack", from: "a" } as const;
        if (droppedCount === 0) throw new RpcError("client-closed", reason);
      },
      close: () => {},
    });

    const client = talk(queryRequest("application/json"));
    await expect.poll(client.text, soon).toMatch(/\n}/);

    expect(JSON.parse(bodyOf(client.text()))).toMatchObject({
      status: 503,
      detail: `The query was sent, but responses may be missing: ${reason}`,
      Acks: ["a"],
    });
  });
});
