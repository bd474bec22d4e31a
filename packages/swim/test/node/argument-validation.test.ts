/** Tests runtime argument validation, which protects callers that use plain JavaScript. */
import { until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunningSwim } from "../../src/node/running-swim.ts";
import { startSwim } from "../../src/node/start-swim.ts";

/** A signature that lets the tests pass arguments of the wrong type. */
type Untyped = (...args: readonly unknown[]) => Promise<unknown>;

describe("startSwim", () => {
  const start = startSwim as Untyped;

  it.each([
    [{ bind: 7946 }, "bind must be a string, got 7946"],
    [{ onReport: true }, "onReport must be a function, got true"],
    [{ profile: "lna", bind: "127.0.0.1:0" }, 'profile must be "lan", "wan" or "local", got "lna"'],
    [
      "127.0.0.1:7946",
      "options of startSwim must be an object, got a string (if it holds settings, parse it first)",
    ],
  ])("rejects %j with a descriptive error", async (options, message) => {
    const given = typeof options === "object" ? { bind: "127.0.0.1:0", ...options } : options;

    await expect(start(given)).rejects.toThrow(message);
  });
});

describe("RunningSwim methods", () => {
  let members: RunningSwim[] = [];
  beforeAll(async () => {
    members = await Promise.all(
      ["a", "b"].map((name) => startSwim({ name, bind: "127.0.0.1:0", profile: "local" })),
    );
  });
  afterAll(() => Promise.all(members.map((member) => member.close())));

  it("accept a single address instead of an array, and a string instead of bytes", async () => {
    const [a, b] = members as [RunningSwim, RunningSwim];
    const received: string[] = [];
    const reading = (async () => {
      for await (const event of b.events()) {
        if (event.kind !== "user-message") continue;
        received.push(new TextDecoder().decode(event.payload));
      }
    })();

    expect(await a.join(`127.0.0.1:${b.localEndpoint.port}`)).toBe(1);
    await until(() => b.members.length === 2);
    await a.sendReliable("b", "grüße");
    await a.updateMeta("v1.2.3");

    await until(() => received.length === 1);
    expect(received).toEqual(["grüße"]);
    expect(new TextDecoder().decode(a.localMember.meta)).toBe("v1.2.3");
    await b.close();
    await reading;
  });

  it.each<[keyof RunningSwim, readonly unknown[], string]>([
    ["join", [7946], "addresses of join must be a string or an array of strings, got 7946"],
    ["leave", [{ timeoutMs: "5s" }], 'timeoutMs must be a number, got "5s"'],
    ["updateMeta", [{ a: 1 }], "meta must be a string or a Uint8Array, got a value of type Object"],
    ["ping", [undefined], "target of ping must be a member or a member name, got undefined"],
    ["sendReliable", ["b"], "payload must be a string or a Uint8Array, got undefined"],
  ])("%s rejects %j with a descriptive error", async (call, args, message) => {
    const [a] = members as [RunningSwim];

    await expect((a[call] as Untyped).apply(a, [...args])).rejects.toThrow(message);
  });
});
