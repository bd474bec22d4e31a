import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer, Socket } from "node:net";
import { hasIpv6, isPrivilegedRoot } from "@x/test-support";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { isOwnerOrRoot } from "../../../../src/rpc/server/session/peer-user.ts";

const [ROOT, SERF, NOBODY] = [0, 999, 65_534];

afterEach(() => vi.restoreAllMocks());

/** Returns the server's end of the connection that `open` makes to a loopback port. */
async function accept(open: (port: number) => void): Promise<Socket> {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  open((server.address() as AddressInfo).port);
  const [socket] = (await once(server, "connection")) as [Socket];
  onTestFinished(() => void socket.destroy());
  return socket;
}

describe.runIf(process.platform === "linux")("isOwnerOrRoot", () => {
  it("rejects a client that has closed its socket, which Linux then lists under root", async () => {
    const client = new Socket();
    const socket = await accept((port) => client.connect(port, "127.0.0.1"));
    expect(await isOwnerOrRoot(socket)).toBe(true);

    client.destroy();
    await once(socket.resume(), "end");

    expect(await isOwnerOrRoot(socket)).toBe(false);
  });

  it.runIf(hasIpv6)("identifies a client with a dual-stack socket, as Java uses", async () => {
    const client = new Socket();
    onTestFinished(() => void client.destroy());

    const socket = await accept((port) => client.connect(port, "::ffff:127.0.0.1"));

    expect(await isOwnerOrRoot(socket)).toBe(true);
  });

  it.runIf(isPrivilegedRoot()).each([
    [ROOT, true],
    [SERF, true],
    [NOBODY, false],
  ])("accepts the user %i at an agent that does not run as root: %s", async (user, expected) => {
    const socket = await accept((port) => {
      const script = `process.setuid(${user}); net.connect(${port}, "127.0.0.1").resume()`;
      const client = spawn(process.execPath, ["-e", script], { stdio: "ignore" });
      onTestFinished(() => void client.kill());
    });
    vi.spyOn(process as Required<typeof process>, "geteuid").mockReturnValue(SERF);

    expect(await isOwnerOrRoot(socket)).toBe(expected);
  });
});
