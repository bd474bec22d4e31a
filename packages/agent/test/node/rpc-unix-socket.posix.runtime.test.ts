import { linkSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { connectRpc } from "../../src/rpc/client/index.ts";
import { type RpcServer, startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import { listenError } from "../../src/rpc/server/session/rpc-listener.ts";
import { parseUnixAddress } from "../../src/rpc/unix-address.ts";
import { member, ScriptedBackend } from "../support/scripted-backend.ts";

let directory = "";
let server: RpcServer | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "rpc-unix-"));
});
afterEach(async () => {
  await server?.close();
  server = undefined;
  rmSync(directory, { recursive: true, force: true });
});

async function start(address: string): Promise<RpcServer> {
  const backend = new ScriptedBackend();
  backend.memberList = [member("foo")];
  const unix = parseUnixAddress(address);
  return startRpcServer({ host: "", port: 0, ...(unix && { unix }), backend });
}

describe("RPC on a socket file", () => {
  it.each([
    ["", 0o600],
    [",mode=0660", 0o660],
  ])("serves clients and sets the file mode for %j", async (suffix, mode) => {
    const address = `unix:${directory}/serf.sock${suffix}`;

    server = await start(address);
    const client = await connectRpc({ address });
    const members = await client.members();
    await client.close();

    expect(members.map(({ name }) => name)).toEqual(["foo"]);
    expect(statSync(`${directory}/serf.sock`).mode & 0o777).toBe(mode);
  });

  it("removes its file when it closes", async () => {
    server = await start(`unix:${directory}/serf.sock`);

    await server.close();

    expect(statSync(`${directory}/serf.sock`, { throwIfNoEntry: false })).toBeUndefined();
  });

  it("replaces a stale socket file, but not a socket in use", async () => {
    const dead = createServer();
    await new Promise<void>((resolve) => dead.listen(`${directory}/dead`, resolve));
    linkSync(`${directory}/dead`, `${directory}/serf.sock`);
    await new Promise<void>((resolve) => dead.close(() => resolve()));

    server = await start(`unix:${directory}/serf.sock`);

    await expect(start(`unix:${directory}/serf.sock`)).rejects.toMatchObject({
      code: "EADDRINUSE",
    });
  });

  it("does not replace a file that is not a socket", async () => {
    writeFileSync(`${directory}/notes`, "keep me");

    await expect(start(`unix:${directory}/notes`)).rejects.toMatchObject({ code: "EADDRINUSE" });
  });

  it.each([
    ["missing/serf.sock", "bind: no such file or directory (directory "],
    ["notes", "notes exists and is not a socket"],
    ["notes/serf.sock", "bind: not a directory"],
    ["x".repeat(110), "path too long"],
  ])("reports why it cannot listen at %s", async (path, cause) => {
    writeFileSync(`${directory}/notes`, "keep me");
    const address = `unix:${directory}/${path}`;

    const failure = await start(address).catch((error: unknown) => listenError(address, error));

    expect(failure).toMatch(/^listen unix/);
    expect(failure).toContain(cause);
    expect(readdirSync(directory)).toEqual(["notes"]);
  });

  it("rejects a socket path that the system would truncate", async () => {
    await expect(connectRpc({ address: `unix:${directory}/${"x".repeat(110)}` })).rejects.toThrow(
      /^dial unix: .*path too long/,
    );
  });

  it("reports a failed connection with HashiCorp Serf's message", async () => {
    await expect(connectRpc({ address: `unix:${directory}/none` })).rejects.toThrow(
      `dial unix ${directory}/none: connect: no such file or directory`,
    );
  });

  it.each(["unix:", "unix:,mode=0600", "unix:/x,mode=rw", "unix:/x,mode=99"])(
    "rejects the address %s",
    (address) => {
      expect(() => parseUnixAddress(address)).toThrow(`address ${address}: `);
    },
  );
});
