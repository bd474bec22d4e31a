import { freePort } from "@x/test-support";
import { expect, it } from "vitest";
import { AgentProcess } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

it("the built program includes the dashboard, even as a standalone binary", async () => {
  const httpPort = await freePort();
  const agent = await AgentProcess.launch(ourProgram(), {
    node: "one",
    bindPort: await freePort(),
    rpcPort: await freePort(),
    flags: [`-http-addr=127.0.0.1:${httpPort}`],
  });
  try {
    await agent.sees("Log data will now stream in");
    const response = await fetch(`http://127.0.0.1:${httpPort}/ui/dashboard.js`);

    expect(response.status).toBe(200);
    expect((await response.text()).length).toBeGreaterThan(10_000);
  } finally {
    await agent.kill();
  }
});
