import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../../run/bundle/workspace.mjs";

it.each(["service.mjs", "ownership.mjs"])(
  "the guide's %s stops cleanly on SIGTERM while its seed is down",
  async (name) => {
    await using seed = createServer((socket) => socket.destroy());
    await once(seed.listen(0, "127.0.0.1"), "listening");
    const address = `127.0.0.1:${(seed.address() as AddressInfo).port}`;
    const file = join(root, "examples", "node-program", name);
    const child = spawn(process.execPath, [file, "web-1", "127.0.0.1:0", address]);
    onTestFinished(() => void child.kill("SIGKILL"));
    const [output, exit] = [child.stdout.toArray(), once(child, "exit")];
    await once(seed, "connection");

    child.kill("SIGTERM");

    expect(await exit).toEqual([0, null]);
    // It would print a line if it had waited for the readiness timeout.
    expect(await output).toEqual([]);
  },
);
