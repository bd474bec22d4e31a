import { describe, expect, it, onTestFinished, vi } from "vitest";
import { HttpApp } from "../../../src/http/server/http-app.ts";
import { OpenApiCheckedClient } from "../../support/openapi-checked-client.ts";
import { ScriptedAgent } from "../../support/scripted-agent.ts";

describe("GET /v1/doctor?fresh=true", () => {
  it("waits for a new run, which it shares, instead of returning the cached one", async () => {
    // With a real clock, a time slice can run out and hold a request back until after the expiry.
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const agent = new ScriptedAgent();
    const api = new OpenApiCheckedClient(
      new HttpApp({ agent, token: "", names: [], onFault: () => {} }),
    );
    const ask = async (search: string): Promise<unknown> =>
      JSON.parse((await api.ask("GET", `/v1/doctor${search}`)).text);
    expect(await ask("?fresh=true")).toMatchObject({ members: 0 });
    agent.diagnosis = { findings: [], memberCount: 2 };

    const fresh = Promise.all([ask("?fresh=true"), ask("?fresh=true")]);
    await vi.advanceTimersByTimeAsync(4_999);
    expect(await ask("")).toMatchObject({ members: 0 });
    expect(agent.calls).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(1);

    expect(await fresh).toMatchObject([{ members: 2 }, { members: 2 }]);
    expect(agent.calls).toHaveLength(2);
  });
});
