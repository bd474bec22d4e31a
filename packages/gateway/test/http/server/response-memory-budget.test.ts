import { describe, expect, it } from "vitest";
import { ResponseMemoryBudget } from "../../../src/http/server/response-memory-budget.ts";
import { member } from "../../support/members.ts";
import { serve, soon } from "../../support/http-harness.ts";

describe("unread responses", () => {
  function bodies(bytesLimit: number) {
    const unsent = new ResponseMemoryBudget(bytesLimit);
    const closed: string[] = [];
    const keep = (letter: string) =>
      unsent.retain(Buffer.alloc(100, letter), () => closed.push(letter));
    return { keep, closed };
  }

  it("count only once towards the budget if they are identical, however many clients wait", () => {
    const { keep, closed } = bodies(500);

    for (const letter of "abcde".repeat(100)) keep(letter);

    expect(closed).toEqual([]);
  });

  it("are evicted at the limit, least recently read first", () => {
    const { keep, closed } = bodies(500);
    const [first] = ["a", "b", "b", "c", "d", "e"].map(keep);
    first?.noteRead();

    keep("f").release();
    keep("g");

    expect(closed).toEqual(["b", "b"]);
  });

  it("may exceed the budget while there are at most four", () => {
    const { keep, closed } = bodies(1);

    for (const letter of "abcde") keep(letter);

    expect(closed).toEqual(["a"]);
  });

  it("for the read token never evict responses for the full token", async () => {
    const { agent, talk } = await serve({
      token: "all",
      readToken: "read",
      limits: { unreadBytes: 1 },
    });
    // Make the response larger than the kernel's socket buffers, so that the unread part stays in
    // the server's memory.
    const motto = "x".repeat(12_000_000);
    const begin = async (token: string, name: string) => {
      agent.list = [member(name, { motto })];
      const client = talk(`GET /v1/members HTTP/1.0\r\nAuthorization: Bearer ${token}\r\n\r\n`);
      client.socket.once("data", () => client.socket.pause());
      await client.firstText;
      return client;
    };
    const clients = [await begin("all", "own")];
    for (const name of "abcde") clients.push(await begin("read", name));

    for (const { socket } of clients) socket.resume();

    await expect.poll(() => clients.every(({ isClosed }) => isClosed()), soon).toBe(true);
    const areWhole = clients.map(({ text }) => text().length > motto.length);
    expect(areWhole).toEqual([true, false, true, true, true, true]);
  });

  it("arrive intact when sent in chunks", async () => {
    const { agent, server } = await serve();
    const tags = { motto: "🦀".repeat(50_000) };
    agent.list = [member("a", tags)];

    const response = await fetch(`${server.url}v1/members`);

    expect(await response.json()).toMatchObject({ members: [{ tags }] });
  });
});
