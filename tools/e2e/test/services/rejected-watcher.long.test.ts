/** Tests what an application learns when its agent restarts with a new RPC token. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { followServices } from "@x/agent/services";
import { freePort } from "@x/test-support";
import { expect, it, onTestFinished, vi } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

it("followServices warns once per rejection, and keeps its last list", async () => {
  const directory = mkdtempSync(join(tmpdir(), "rejected-watcher-"));
  const [group, rpcPort] = [new AgentGroup(), await freePort()];
  const emitted = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(async () => {
    emitted.mockRestore();
    await group.close();
    rmSync(directory, { recursive: true });
  });
  const restart = async (token: string, port: number) => {
    await group.close();
    writeFileSync(join(directory, "token"), token);
    const flags = [`-rpc-auth-file=${join(directory, "token")}`, `-service=web:${port}`];
    return group.start(ourProgram(), { node: "web-1", token, flags, rpcPort });
  };
  const { rpc } = await restart("first-secret", 1);
  await using client = await connectRpc({ address: rpc, authKey: "first-secret" });
  await using other = await connectRpc({ address: rpc, authKey: "first-secret" });
  const heard: string[] = [];
  await using plain = await followServices(client);
  await using handled = await followServices(other, { onWarning: (text) => heard.push(text) });
  const ports = () => [plain, handled].map((each) => each.service("web")?.instances[0]?.port);
  const rejections = () => heard.filter((text) => text.includes("rejects this client"));
  const counts = () => [emitted.mock.calls.length, rejections().length];

  await restart("second-secret", 2);
  await expect.poll(counts).toEqual([1, 1]);
  const dials = vi.spyOn(client, "connectAgain");
  await expect.poll(() => dials.mock.settledResults[0]?.type).toBe("rejected");
  expect(ports()).toEqual([1, 1]);

  await restart("first-secret", 3);
  await expect.poll(ports).toEqual([3, 3]);
  expect(counts()).toEqual([1, 1]);

  await restart("third-secret", 4);
  await expect.poll(counts).toEqual([2, 2]);
  expect(emitted).toHaveBeenLastCalledWith(rejections()[0], { code: "AGENT_REFUSED" });
  expect(heard.join()).not.toContain("secret");
});
