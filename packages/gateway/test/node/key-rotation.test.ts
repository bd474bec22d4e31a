/** After a restart, only the snapshot knows a member that is down. No interface may lock it out. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AgentLog } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";
import { startNode } from "@x/gateway/node";
import { freePort, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";

const ANY = "127.0.0.1:0";
const OLD = Buffer.alloc(32, 1).toString("base64");
const TOKEN = "secret";
const LOCKOUT = "would lock out db (missing)";

/** Starts two members. The second one has `db` in its snapshot. */
async function startWithMissingMember() {
  const directory = mkdtempSync(join(tmpdir(), "key-rotation-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const start = async (nodeName: string, knownMembers: string) => {
    const keyringFile = join(directory, `${nodeName}.keyring`);
    const snapshotPath = join(directory, `${nodeName}.snapshot`);
    writeFileSync(keyringFile, JSON.stringify([OLD]));
    writeFileSync(snapshotPath, knownMembers);
    const now = (): Date => new Date();
    const log = new AgentLog({ level: "ERR", format: "text", writeTerminal() {}, now });
    const listeners = { bind: ANY, rpcAddress: ANY, httpAddress: ANY, rpcAuth: TOKEN };
    const config = { nodeName, keyringFile, snapshotPath, ...listeners };
    const node = await startNode({ config, log });
    onTestFinished(() => node.close());
    return { node, savedKeys: (): unknown => JSON.parse(readFileSync(keyringFile, "utf8")) };
  };
  const seed = await start("seed", "");
  const web = await start("web", `alive: db 127.0.0.1:${await freePort()}\n`);
  await web.node.serf.join(`127.0.0.1:${seed.node.serf.localMember.endpoint.port}`);
  await until("both are members", () => seed.node.serf.members.length === 2);
  return { ...web, seed };
}

describe("a key rotation stops for a missing member", () => {
  it("in the library", async () => {
    const { node, savedKeys } = await startWithMissingMember();

    await expect(node.serf.keys.rotate()).rejects.toThrow(LOCKOUT);
    expect(savedKeys()).toEqual([OLD]);
  });

  it("over RPC", async () => {
    const { node, savedKeys } = await startWithMissingMember();
    await using client = await connectRpc({ address: node.agent.rpcAddress ?? "", authKey: TOKEN });

    await expect(client.rotateKey()).rejects.toThrow(LOCKOUT);
    expect(savedKeys()).toEqual([OLD]);
  });

  it("over HTTP", async () => {
    const { node, savedKeys } = await startWithMissingMember();

    const response = await fetch(`${node.httpUrl}v1/keys/rotate`, {
      method: "POST",
      headers: { authorization: `Bearer ${TOKEN}` },
    });

    expect([response.status, await response.text()]).toEqual([
      409,
      expect.stringContaining(LOCKOUT),
    ]);
    expect(savedKeys()).toEqual([OLD]);
  });
});

describe("a key rotation asks about a member that only a peer's snapshot has", () => {
  it("over RPC", async () => {
    const { seed, savedKeys } = await startWithMissingMember();
    const address = seed.node.agent.rpcAddress ?? "";
    await using client = await connectRpc({ address, authKey: TOKEN });

    await expect(client.rotateKey()).rejects.toMatchObject({
      message: expect.stringContaining('assumeGone: ["db"]') as string,
      doubts: { assumeKeyring: [], assumeGone: ["db"] },
    });
    expect(savedKeys()).toEqual([OLD]);

    const { key, leftMembers } = await client.rotateKey({ assumeGone: ["db"] });
    expect([savedKeys(), leftMembers]).toEqual([[key], ["db"]]);
  });

  it("over HTTP", async () => {
    const { seed, savedKeys } = await startWithMissingMember();
    const rotate = async (body: object): Promise<[number, unknown]> => {
      const response = await fetch(`${seed.node.httpUrl}v1/keys/rotate`, {
        method: "POST",
        headers: { authorization: `Bearer ${TOKEN}`, "content-type": "application/json" },
        body: JSON.stringify(body),
      });
      return [response.status, await response.json()];
    };

    const detail = expect.stringContaining('assume_gone: ["db"]') as string;
    expect(await rotate({})).toMatchObject([
      409,
      { detail, assume_keyring: [], assume_gone: ["db"] },
    ]);
    expect(await rotate({ assume_gone: "*" })).toMatchObject([400, {}]);
    expect(savedKeys()).toEqual([OLD]);

    expect(await rotate({ assume_gone: ["d*"] })).toEqual([200, { members: 2, left: ["db"] }]);
    expect(savedKeys()).not.toContain(OLD);
  });
});

it("a key rotation rejects a key that the caller has chosen", async () => {
  const { node } = await startWithMissingMember();
  await using client = await connectRpc({ address: node.agent.rpcAddress ?? "", authKey: TOKEN });

  await expect(node.serf.keys.rotate({ key: OLD } as never)).rejects.toThrow("generates the key");
  await expect(client.rotateKey({ key: OLD } as never)).rejects.toThrow("generates the key");
});
