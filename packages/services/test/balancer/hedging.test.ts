import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { clientOf, POST } from "../support/client-fixtures.ts";

describe("hedging", () => {
  /** Starts a call whose attempts end only when the test says so, and fails its first member. */
  async function stranded({ init = {}, retries = 3, status = "failed", size = 2 } = {}) {
    const attempts: {
      respond(status: number): Response;
      fail(code?: string): void;
      init: RequestInit;
    }[] = [];
    const fetch = (_: string, sent: RequestInit) =>
      new Promise<Response>((resolve, reject) => {
        const respond = (code: number) => {
          const response = new Response("body", { status: code });
          resolve(response);
          return response;
        };
        const fail = (code?: string) => reject(Object.assign(new Error("broken"), { code }));
        attempts.push({ respond, fail, init: sent });
      });
    const servers = Array.from({ length: size }, (_, index) => ({ port: index + 1 }));
    const client = clientOf(servers, { fetch, retries });
    const call = client.fetch("/", init);
    client.setStatus("web-1", status);
    await nextTurn();
    return { client, call, attempts };
  }

  it.each([0, 1])("returns response %i if it is first, and discards the other", async (winner) => {
    const { call, attempts } = await stranded();
    const response = attempts[winner]?.respond(200);
    expect(await call).toBe(response);
    const late = attempts[1 - winner]?.respond(200);
    await nextTurn();
    expect([response?.bodyUsed, late?.bodyUsed]).toEqual([false, true]);
  });

  it("aborts the stranded attempt only after the hedge has won", async () => {
    const { call, attempts } = await stranded({ init: { attemptTimeoutMs: 60_000 } });
    const aborted = () => attempts.map(({ init }) => init.signal?.aborted);
    expect(aborted()).toEqual([false, false]);
    attempts[1]?.respond(200);
    await call;
    expect(aborted()).toEqual([true, false]);
  });

  it.each([0, 1])("waits for the other attempt if attempt %i fails", async (loser) => {
    const { call, attempts } = await stranded();
    attempts[loser]?.fail();
    await nextTurn();
    attempts[1 - loser]?.respond(200);
    expect((await call).status).toBe(200);
  });

  it("rejects if both attempts fail", async () => {
    const { call, attempts } = await stranded();
    for (const attempt of attempts) attempt.fail();
    await expect(call).rejects.toThrow("broken");
  });

  it("aborts both attempts with the call", async () => {
    const caller = new AbortController();
    const { call, attempts } = await stranded({ init: { signal: caller.signal } });
    caller.abort(new Error("caller gave up"));
    await expect(call).rejects.toThrow("caller gave up");
    expect(attempts.map(({ init }) => init.signal?.aborted)).toEqual([true, true]);
  });

  it("hedges an attempt once, and retries the hedge within the retry limit", async () => {
    const { client, call, attempts } = await stranded({ size: 5, retries: 2 });
    client.setStatus("bystander", "alive");
    await nextTurn();
    expect(attempts).toHaveLength(2);
    attempts[1]?.respond(503);
    await nextTurn();
    attempts[2]?.respond(502);
    expect((await call).status).toBe(502);
  });

  it.each([{ init: POST }, { retries: 0 }, { status: "left" }, { size: 1 }])(
    "does not hedge with %j",
    async (options) => {
      expect((await stranded(options)).attempts).toHaveLength(1);
    },
  );

  it("does not hedge or repeat the retry of a refused POST", async () => {
    const { client, call, attempts } = await stranded({ init: POST, size: 3 });
    attempts[0]?.fail("ECONNREFUSED");
    await nextTurn();
    for (const name of ["web-2", "web-3"]) {
      client.setStatus(name, "failed");
      await nextTurn();
      client.setStatus(name, "alive");
    }
    attempts[1]?.fail("ECONNRESET");
    await expect(call).rejects.toThrow("broken");
    expect(attempts).toHaveLength(2);
  });

  it("hedges exactly the calls that are still waiting, whichever have ended", async () => {
    const client = clientOf([{ port: 1 }, { port: 2 }]);
    const answers: ((port: number) => void)[] = [];
    const calls = Array.from({ length: 6 }, () =>
      client.call(
        ({ port }) => (port === 1 ? new Promise((resolve) => answers.push(resolve)) : port),
        { idempotent: true },
      ),
    );
    for (const index of [0, 5, 2]) answers[index]?.(1);
    await nextTurn();
    client.setStatus("web-1", "failed");
    expect(await Promise.all(calls)).toEqual([1, 2, 1, 2, 2, 1]);
  });

  it("hedges an idempotent function, and then stops watching the catalogue", async () => {
    const client = clientOf([{ port: 1 }, { port: 2 }]);
    const call = client.call(({ port }) => (port === 1 ? new Promise<number>(() => {}) : port), {
      idempotent: true,
    });
    client.setStatus("web-1", "failed");
    expect(await call).toBe(2);
    const lookups = vi.spyOn(client.catalogue, "member");
    client.setStatus("bystander", "alive");
    expect(lookups).not.toHaveBeenCalledWith("web-2");
  });
});
