/** Tests when a real agent's user events enter the dashboard's history. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startAgent } from "../../../agent/test/support/running-agents.ts";
import { LocalAgent, type LocalAgentParts } from "../../src/index.ts";

const patience = { timeout: 30_000 };

function gatewayOf(parts: LocalAgentParts): LocalAgent {
  const gateway = new LocalAgent(parts);
  onTestFinished(() => gateway.close());
  return gateway;
}

function recording(parts: LocalAgentParts) {
  const gateway = gatewayOf(parts);
  const history = gateway.history();
  return {
    gateway,
    send: (payload: string, coalesce: boolean) =>
      gateway.userEvent("deploy", Buffer.from(payload), { coalesce }),
    recorded: () =>
      history.after("").records.flatMap((each) => {
        if (each.kind === "changed") return each.kind;
        return "payload" in each ? `${each.kind} ${each.payload}` : [];
      }),
  };
}

describe("the history of an agent", () => {
  it("lists each user event once, before its effect, while the feed stays coalesced", async () => {
    const { gateway, send, recorded } = recording((await startAgent("own")).parts);
    const streamed = (): readonly string[] =>
      gateway.events.from(0).flatMap(({ json }) => /"(v\d)"/.exec(json)?.[1] ?? []);

    await Promise.all([send("v1", true), send("v2", true)]);
    await gateway.updateTags({ set: { version: "2" }, deleted: [] });
    await expect.poll(recorded, patience).toContain("changed");
    // An uncoalesced event releases the buffered one, if its window has not closed yet.
    await send("v3", false);

    await expect.poll(streamed, patience).toEqual(["v2", "v3"]);
    expect(recorded()).toEqual(["user v1", "user v2", "changed", "user v3"]);
  });

  it("watches nothing in a gateway that serves no dashboard", async () => {
    const { agent, parts } = await startAgent("own");
    const watch = vi.spyOn(agent.serf as Required<typeof agent.serf>, "watchUserEvents");

    const gateway = gatewayOf(parts);
    expect(watch).not.toHaveBeenCalled();

    gateway.history();
    expect(watch).toHaveBeenCalledOnce();
  });

  it("is independent of another gateway's history", async () => {
    const { parts } = await startAgent("own");
    const [first, second] = [recording(parts), recording(parts)];

    await first.send("v1", true);
    await second.gateway.close();
    await first.send("v2", true);

    expect([first.recorded(), second.recorded()]).toEqual([["user v1", "user v2"], ["user v1"]]);
  });
});
