/** This test matters most under Bun, whose `fetch` has retries of its own. */
import { expect, it } from "vitest";
import { clientOf, serve } from "../support/client-fixtures.ts";

it.each(["POST", "PUT", "DELETE"])(
  "does not repeat a %s whose instance dies on a reused connection",
  async (method) => {
    const dying = await serve((response) => {
      if (response.req.method === "GET") return void response.end();
      dying.server.close();
      response.req.socket.destroy();
    });
    const other = await serve();
    await (await clientOf([dying]).fetch("/")).text();

    await expect(clientOf([dying, other]).fetch("/", { method, body: "x" })).rejects.toBeInstanceOf(
      Error,
    );

    expect(other.requests).toEqual([]);
  },
);
