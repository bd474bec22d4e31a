import { endpointText } from "@x/support";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { afterEach, describe, expect, it } from "vitest";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { pingSeeds } from "../../src/setup/ping-seeds.ts";
import { pullMembers } from "../../src/setup/pull-members.ts";
import { RunningAgents } from "../support/running-agents.ts";

const KEY = Buffer.alloc(32, "k");

const agents = new RunningAgents();
afterEach(() => agents.close());

describe("pullMembers", () => {
  it("skips a seed that has stopped since the ping, and changes no member list", async () => {
    const { address, agent } = await agents.start("seed", { encryptKey: KEY.toString("base64") });
    const invitation = { seeds: [address], keys: [KEY], label: "", readToken: "" };
    const { accepting, endpoints } = await pingSeeds(invitation, defaultAgentConfig, waitTimeoutMs);
    const stopped = { address: "127.0.0.1", port: await freePort() };

    const members = await pullMembers(invitation, defaultAgentConfig, {
      accepting: [endpointText(stopped), ...accepting],
      rejecting: [],
      endpoints: [stopped, ...endpoints],
    });

    expect(members.map((member) => endpointText(member))).toEqual([address]);
    expect(agent.serf.members).toHaveLength(1);
  });

  it("omits a member that has left, whose network may no longer be the cluster's", async () => {
    const encryptKey = KEY.toString("base64");
    const seed = await agents.start("seed", { encryptKey });
    const gone = await agents.start("gone", { encryptKey, startJoin: [seed.address] });
    await expect.poll(seed.alive).toEqual(["gone", "seed"]);
    await gone.agent.serf.leave();
    await expect.poll(() => seed.agent.serf.member("gone")?.status).toBe("left");
    const invitation = { seeds: [seed.address], keys: [KEY], label: "", readToken: "" };
    const responses = await pingSeeds(invitation, defaultAgentConfig, waitTimeoutMs);

    const members = await pullMembers(invitation, defaultAgentConfig, responses);

    expect(members.map((member) => endpointText(member))).toEqual([seed.address]);
  });
});
