import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { procEndpoint } from "../../../agent/src/formats/proc-net-tcp.ts";
import { defaultToken, type SystemFiles } from "../../src/connection/default-token.ts";

const AGENT = userInfo().uid;
const STRANGER = AGENT + 1;

let files: SystemFiles;
beforeEach(() => {
  const stateDirectory = mkdtempSync(join(tmpdir(), "default-token-"));
  const [tokenFile, socketTable] = [join(stateDirectory, "token"), join(stateDirectory, "tcp")];
  files = { stateDirectory, tokenFile, socketTable };
  writeFileSync(tokenFile, "secret\n");
});
afterEach(() => rmSync(files.stateDirectory, { recursive: true }));

function row(address: string, port: number, userId: number, state = "0A"): string {
  const timers = "00000000:00000000 00:00000000 00000000";
  return `   0: ${procEndpoint(address, port)} 00000000:0000 ${state} ${timers} ${userId}  0 71 1\n`;
}

function tokenWith(rows: readonly string[], changes: Partial<SystemFiles> = {}): Promise<string> {
  writeFileSync(files.socketTable, `  sl  local_address rem_address   st\n${rows.join("")}`);
  return defaultToken({ ...files, ...changes });
}

describe("defaultToken", () => {
  const own = row("127.0.0.1", 7373, AGENT);

  it("finds the agent's listener behind any number of other listeners", async () => {
    const others: string[] = [];
    for (let port = 1; port < 50; port += 1) {
      expect(await tokenWith([...others, own])).toBe("secret");
      others.push(row("127.0.0.1", port, STRANGER));
    }
  });

  it("accepts an agent that listens on all addresses", async () => {
    expect(await tokenWith([row("0.0.0.0", 7373, AGENT)])).toBe("secret");
  });

  it.each([
    ["nothing listens", []],
    ["another user listens", [row("127.0.0.1", 7373, STRANGER)]],
    ["another user listens on all addresses", [row("0.0.0.0", 7373, STRANGER)]],
    ["the agent listens elsewhere", [row("127.0.0.2", 7373, AGENT), row("127.0.0.1", 80, AGENT)]],
    ["only a connection of the agent is left", [row("127.0.0.1", 7373, AGENT, "01")]],
    ["the listeners have ended", [row("127.0.0.1", 80, AGENT, "01"), own]],
  ])("finds none if %s", async (_, rows) => {
    expect(await tokenWith(rows)).toBe("");
  });

  it.each(["tokenFile", "stateDirectory", "socketTable"])("finds none without %s", async (name) => {
    expect(await tokenWith([own], { [name]: join(files.stateDirectory, "absent") })).toBe("");
  });
});
