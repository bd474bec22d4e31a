import { describe, expect, it, onTestFinished, vi } from "vitest";
import { redactedAgent } from "../../src/http/redacted-agent.ts";
import { HttpApp } from "../../src/http/server/http-app.ts";
import { freezeTime } from "../support/freeze-time.ts";
import { OpenApiCheckedClient } from "../support/openapi-checked-client.ts";
import { ScriptedAgent } from "../support/scripted-agent.ts";
import { serve, soon } from "../support/http-harness.ts";

const TOKENS = { token: "all", readToken: "read" };

function request(line: string, token: string): string {
  return `${line} HTTP/1.1\r\nAuthorization: Bearer ${token}\r\n\r\n`;
}

function statuses(texts: readonly string[]): readonly string[] {
  return texts.map((text) => text.slice("HTTP/1.1 ".length, "HTTP/1.1 200".length)).toSorted();
}

describe("the read token", () => {
  it("cannot use the connections reserved for the full token and health checks", async () => {
    freezeTime();
    const { talk } = await serve({ ...TOKENS, limits: { connections: 16 } });
    const texts: string[] = [];
    for (let count = 0; count < 20; count += 1) {
      texts.push(await talk(request("GET /v1/members", "read")).firstText);
    }

    const operator = await talk(request("GET /v1/keys", "all")).firstText;
    const health = await talk("GET /healthz HTTP/1.1\r\n\r\n").firstText;

    expect(statuses([operator, health])).toEqual(["200", "200"]);
    expect(statuses(texts)).toEqual([...Array(14).fill("200"), ...Array(6).fill("503")]);
    expect(texts.at(-1)).toContain("shared limit of 14 connections");
  });

  it("cannot use the reserved streams, and can reuse the slots that it frees", async () => {
    const { talk } = await serve({ ...TOKENS, limits: { streams: 8 } });
    const follow = (token: string) => talk(request("GET /v1/events", token));
    const readers = Array.from({ length: 8 }, () => follow("read"));
    const texts = await Promise.all(readers.map(({ firstText }) => firstText));

    expect(await follow("all").firstText).toContain("200 OK");

    expect(statuses(texts)).toEqual([...Array(7).fill("200"), "503"]);
    for (const { socket } of readers) socket.destroy();
    await expect.poll(() => follow("read").firstText, soon).toContain("200 OK");
  });

  it("triggers at most one diagnosis every five seconds", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const agent = new ScriptedAgent();
    const api = new OpenApiCheckedClient(
      new HttpApp({ agent, ...TOKENS, names: [], onFault: (text) => expect.fail(text) }),
    );

    for (let second = 0; second < 10; second += 1) {
      await api.ask("GET", "/v1/doctor", undefined, { authorization: "Bearer read" });
      vi.advanceTimersByTime(1_000);
    }

    expect(agent.calls).toEqual([["diagnose"], ["diagnose"]]);
  });
});

describe("an agent call made with the read token", () => {
  it.each(["config", "reload"] as const)(
    "is rejected for %s, which needs a higher permission",
    async (name) => {
      const agent = new ScriptedAgent();

      await expect(redactedAgent(agent).call(name, null)).rejects.toMatchObject({ status: 403 });
      expect(agent.calls).toEqual([]);
    },
  );

  it("returns a result with the configured commands redacted", async () => {
    const agent = new ScriptedAgent();
    agent.callResult = { self: "a", knowledge: { reason: "nobody at exec:seeds -p secret" } };

    const page = await redactedAgent(agent).call("catalogue", {
      Cursor: "",
      Wait: false,
      Service: "",
      Deltas: false,
    });

    expect(page).toEqual({ self: "a", knowledge: { reason: "nobody at exec:(hidden)" } });
  });

  it.each([
    ["alone (ci-exec:7946 is down)", "alone (ci-exec:7946 is down)"],
    ["alone (ci.exec:7946 is down)", "alone (ci.exec:7946 is down)"],
    ["alone (exec:seeds secret fails)", "alone (exec:(hidden)"],
    ["alone (ci-exec:7946 is down; exec: a\nsecret)", "alone (ci-exec:7946 is down; exec:(hidden)"],
    ['"exec:seeds secret" fails', '"exec:(hidden)'],
  ])("distinguishes a command from a host name in %j", async (reason, shown) => {
    const agent = new ScriptedAgent();
    agent.callResult = { self: "a", knowledge: { reason } };

    const page = await redactedAgent(agent).call("catalogue", {
      Cursor: "",
      Wait: false,
      Service: "",
      Deltas: false,
    });

    expect(page).toEqual({ self: "a", knowledge: { reason: shown } });
  });
});

describe("a client without a token", () => {
  it.each([
    [true, "it has met nobody (file:/etc/seeds leads to no address)", "it has met nobody"],
    [false, "dial unix /run/serf/serf.sock: no such file", "the agent is not responding"],
  ])(
    "sees why the agent is not ready, without paths or addresses",
    async (isAnswering, fault, detail) => {
      const { agent, talk } = await serve(TOKENS);
      agent.link = { isReady: false, isAnswering, fault };

      const client = talk("GET /readyz HTTP/1.1\r\n\r\n");

      await expect.poll(client.text, soon).toContain(`"Not ready: ${detail}"`);
    },
  );
});
