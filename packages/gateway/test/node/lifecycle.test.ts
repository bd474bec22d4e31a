import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Agent, type AgentConfig, AgentLog } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";
import { startNode } from "@x/gateway/node";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";

const ANY = "127.0.0.1:0";
const USUAL = { bind: ANY, rpcAddress: ANY };
let directory = "";
let log: AgentLog;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "lifecycle-é-"));
  log = new AgentLog({ level: "INFO", format: "text", writeTerminal() {}, now: () => new Date() });
  return () => rmSync(directory, { recursive: true });
});

function start(config: Partial<AgentConfig> = {}) {
  return startNode({ config: { ...USUAL, httpAddress: ANY, consulAddress: ANY, ...config }, log });
}

/** Makes every sync of a file, or of a directory, fail. */
async function failSyncs(kind: "isFile" | "isDirectory"): Promise<void> {
  await using handle = await open(new URL(import.meta.url));
  const spy = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, "sync");
  spy.mockImplementation(async function (this: FileHandle) {
    if ((await this.stat())[kind]()) throw Object.assign(new Error("EIO"), { code: "EIO" });
  });
  onTestFinished(() => spy.mockRestore());
}

describe("agent.reload", () => {
  it.each([{ httpReadTokenFile: "missing" }, { services: ["web:none"], httpReadToken: "new" }])(
    "changes nothing if it fails for %j",
    async (invalid) => {
      await using node = await start();
      const { config } = node.agent;

      await expect(
        node.agent.reload({ ...config, ...invalid, tags: { v: "2" }, logLevel: "ERR" }),
      ).rejects.toThrow(/missing|none/);

      expect([node.agent.config, node.serf.localMember.tags, log.level]).toEqual([
        config,
        {},
        "INFO",
      ]);
      expect((await fetch(`${node.httpUrl}v1/members`)).status).toBe(200);
    },
  );

  it("applies concurrent calls in order", async () => {
    await using node = await start();
    const { agent } = node;

    await Promise.all(
      ["DEBUG", "INFO"].map((logLevel) => agent.reload({ ...agent.config, logLevel })),
    );

    expect([agent.config.logLevel, log.level]).toEqual(["INFO", "INFO"]);
  });

  it("closes unauthenticated streams when it sets the first token", async () => {
    await using node = await start();
    const stream = await fetch(`${node.httpUrl}v1/events`);

    await node.agent.reload({ ...node.agent.config, httpReadToken: "first" });

    await expect(stream.text()).rejects.toThrow("terminated");
  });
});

it("closes an RPC port that is still being opened", async () => {
  const agent = await Agent.start({ config: USUAL, log });
  const started = agent.startRpc("");

  await Promise.all([agent.close(), started]);

  await expect(connectRpc({ address: agent.rpcAddress ?? "" })).rejects.toMatchObject({
    code: "dial-failed",
  });
});

describe("a change of the local services", () => {
  it("has a warning header if it is not saved, also when the request is repeated", async () => {
    await using node = await start({ tagsFile: join(directory, "tags") });
    const put = async (url: string, body = {}): Promise<unknown> => {
      const headers = { "content-type": "application/json" };
      const response = await fetch(url, { method: "PUT", headers, body: JSON.stringify(body) });
      return [response.ok, response.headers.get("x-serf-warning")];
    };
    const consul = `${node.consulUrl}v1/agent`;
    expect(await put(`${consul}/service/register`, { Name: "db", Check: { TTL: "1h" } })).toEqual([
      true,
      null,
    ]);
    await failSyncs("isFile");

    for (const [url, body] of [
      [`${consul}/check/pass/service:db`],
      [`${consul}/service/register`, { Name: "web" }],
      [`${consul}/service/maintenance/web?enable=true`],
      [`${consul}/service/deregister/web`],
      [`${node.httpUrl}v1/drain`],
    ] as const) {
      const warned = [true, expect.stringContaining("cannot write")];
      expect(await Promise.all([put(url, body), put(url, body)]), `PUT ${url}`).toEqual([
        warned,
        warned,
      ]);
    }
    await node.close();
    expect(
      log.ring
        .entries()
        .map(({ line }) => line)
        .join(),
    ).toContain("The latest changes are lost");
  });

  it("is written again after its file was deleted or replaced", async () => {
    await using node = await start({ tagsFile: join(directory, "tags") });
    const { services } = node.agent;
    const change = () => Promise.all([services.drain(), services.register([{ name: "web" }])]);
    await change();
    rmSync(join(directory, "tags.instances"));
    writeFileSync(join(directory, "tags"), "{}");

    await change();

    expect(readdirSync(directory).sort()).toEqual(["tags", "tags.instances"]);
    expect(readFileSync(join(directory, "tags"), "utf8")).toContain("serf.drain");
  });
});

it("does not refuse a tag change whose file has already been replaced", async () => {
  await using node = await start({ tagsFile: join(directory, "tags") });
  await failSyncs("isDirectory");

  await node.agent.backend.setTags({ v: "2" });

  expect(JSON.parse(readFileSync(join(directory, "tags"), "utf8"))).toEqual({ v: "2" });
  expect(node.serf.localMember.tags).toEqual({ v: "2" });
});
