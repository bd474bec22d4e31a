/** Tests the delivery of partition events to event handlers and RPC streams. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { afterAll, expect, it } from "vitest";
import { AgentGroup, waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const directory = mkdtempSync(join(tmpdir(), "partition-event-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it("notifies a handler and a stream when a partition starts and when it heals", async () => {
  const group = new AgentGroup();
  const file = join(directory, "told");
  const kinds = "member-partition,member-partition-healed";
  const streamed: string[] = [];
  const handlerOutput = (): string => (existsSync(file) ? readFileSync(file, "utf8") : "");
  try {
    const handler = `-event-handler=${kinds}=sed "s/^/$SERF_EVENT /" | cut -f 1 | sort >> ${file}`;
    const flags = ["-profile=local"];
    const first = await group.start(ourProgram(), { node: "a", flags: [...flags, handler] });
    // Members b and c will be killed. Member d stays alive, so that it can confirm member a's
    // suspicions of them.
    const others = await Promise.all(
      ["b", "c", "d"].map((node) =>
        group.start(ourProgram(), { node, flags: [...flags, `-join=${first.bind}`] }),
      ),
    );
    const client = await connectRpc({ address: first.rpc });
    void (async () => {
      for await (const event of client.events(kinds)) streamed.push(event.kind);
    })();
    await waitForMemberLists([first, ...others], {
      a: "alive",
      b: "alive",
      c: "alive",
      d: "alive",
    });

    const killed = others.slice(0, 2);
    await Promise.all(killed.map((agent) => agent.kill()));
    await until("the partition is told", () => handlerOutput() !== "" && streamed.length === 1);
    expect(handlerOutput()).toBe("member-partition b\nmember-partition c\n");

    // Restart both members together. The healed event fires five seconds after the first member
    // returns, and lists only the members that are back by then.
    await Promise.all(
      killed.map(({ node, bindPort }) =>
        group.start(ourProgram(), { node, flags: [...flags, `-join=${first.bind}`], bindPort }),
      ),
    );
    await until(
      "the healing is told",
      () => handlerOutput().includes("healed c") && streamed.length === 2,
    );
    expect(streamed).toEqual(["member-partition", "member-partition-healed"]);
    await client.close();
  } finally {
    await group.close();
  }
});
