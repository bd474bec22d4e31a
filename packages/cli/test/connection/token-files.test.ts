import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { runCli } from "../../src/main.ts";
import { FakeAgent, member } from "../support/fake-agent.ts";
import type { FakeTerminal } from "../support/fake-terminal.ts";

let agent: FakeAgent;
let port: number;
let directory: string;
let terminal: FakeTerminal;
let exit: Promise<number> | undefined;
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "token-files-"));
  port = await freePort();
  await startAgent("old");
  terminal = agent.terminal({ environment: { SERF_RPC_AUTH_FILE: save("token", "old") } });
});
afterEach(async () => {
  terminal.pressInterrupt();
  await exit;
  await agent.close();
  rmSync(directory, { recursive: true });
});

/** Starts an agent whose member is named after its token. */
async function startAgent(token: string): Promise<void> {
  agent = await FakeAgent.start(token, port);
  agent.memberList = [member(token)];
  agent.statsGroups = { agent: { name: token } };
}

async function restartAgent(token: string): Promise<void> {
  await agent.close();
  await startAgent(token);
}

function save(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

async function logged(text: string): Promise<void> {
  await until(`"${text}" is logged`, () => terminal.stderr.includes(text));
}

describe("a token file", () => {
  it.each([
    ["# production\nold\n", true],
    ["old\r\n\r\n", false],
  ])("with the content %j causes a warning: %s", async (text, warns) => {
    save("token", text);

    await runCli(["members"], terminal);

    expect(terminal.stderr.includes("has several lines")).toBe(warns);
    expect(terminal.stderr).not.toContain("production");
  });
});

describe("after a token rotation", () => {
  async function startUi(): Promise<void> {
    const servicesFlag = `-services-token-file=${save("services", "old-services")}`;
    exit = runCli(["ui", "-http-addr=127.0.0.1:0", servicesFlag], terminal);
    await until("the link is printed", () => terminal.stdout !== "");
  }

  function request(token: string, path: string): Promise<Response> {
    const headers = { authorization: `Bearer ${token}`, connection: "close" };
    return fetch(new URL(path, terminal.stdout.trim()), { headers });
  }

  it("serf check reconnects, even if the file was missing at first", async () => {
    exit = runCli(["check", `-service=web:${port}`], terminal);
    await logged('for member "old"');

    rmSync(join(directory, "token"));
    await restartAgent("new");
    await logged("Failed to reread the RPC token");
    save("token", "new");

    await logged('for member "new"');
    terminal.pressInterrupt();
    expect(await exit).toBe(0);
  });

  it("serf ui requires the new tokens, and ends the streams of the old ones", async () => {
    await startUi();
    const streams = [
      await request("old", "/v1/events"),
      await request("old-services", "/v1/events"),
    ];
    const ends = Promise.allSettled(streams.map((stream) => stream.text()));

    save("token", "new");
    save("services", "new-services");
    await restartAgent("new");
    await logged("Switched to the new RPC token");
    await ends;

    const responses = await Promise.all([
      request("old", "/v1/members"),
      request("old-services", "/v1/members"),
      request("new-services", "/v1/members"),
      request("new", "/v1/keys"),
    ]);
    expect([...streams, ...responses].map(({ status }) => status)).toEqual([
      200, 200, 401, 401, 200, 200,
    ]);
  });

  it("serf ui replaces the services token on SIGHUP, unless its file is invalid", async () => {
    await startUi();

    save("services", "");
    terminal.hangUp();
    await logged("Failed to reload, so nothing has changed");
    expect((await request("old-services", "/v1/members")).status).toBe(200);
    save("services", "new-services");
    terminal.hangUp();
    await logged("Reloaded the files");

    expect((await request("old-services", "/v1/members")).status).toBe(401);
    expect((await request("new-services", "/v1/members")).status).toBe(200);
    expect((await request("old", "/v1/keys")).status).toBe(200);
  });

  it("serf ui disables a token whose file is gone, and still switches", async () => {
    await startUi();

    save("token", "new");
    rmSync(join(directory, "services"));
    await restartAgent("new");
    await logged("Switched to the new RPC token");

    expect((await request("old-services", "/v1/members")).status).toBe(401);
    expect((await request("new", "/v1/keys")).status).toBe(200);
  });

  it("serf ui does not use a new token that it cannot require from its clients", async () => {
    await startUi();

    save("token", "old-services");
    await restartAgent("old-services");
    await logged("cannot switch to the new RPC token: the services token must differ");

    expect((await request("old", "/v1/keys")).status).toBe(503);
  });
});
