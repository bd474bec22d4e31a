import { until } from "@x/test-support";
import { afterEach, expect, it } from "vitest";
import { diagnose } from "../../src/doctor/index.ts";
import { connectRpc } from "../../src/rpc/client/connect-rpc.ts";
import { RunningAgents } from "../support/running-agents.ts";

const agents = new RunningAgents();
afterEach(() => agents.close());

it("reports a member whose service document is not served, as after serf check was killed", async () => {
  const seed = await agents.start("seed");
  const { agent } = await agents.start("web-1", { startJoin: [seed.address] });
  await agent.serf.setTags({ "serf.services": "abc:p" });
  await until("the tag arrives", () =>
    seed.agent.serf.members.some(({ tags }) => "serf.services" in tags),
  );
  await seed.agent.startRpc("");
  await using client = await connectRpc({ address: `127.0.0.1:${seed.agent.rpcPort}` });

  expect((await diagnose(client)).findings).toMatchObject([
    { kind: "missing-document", member: "web-1" },
  ]);
});
