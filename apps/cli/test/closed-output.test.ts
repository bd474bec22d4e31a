import { spawn } from "node:child_process";
import { once } from "node:events";
import { freePort, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { ourProgram } from "@x/test-support/programs";

function startWithoutReader(...words: string[]): ReturnType<typeof spawn> {
  const ours = ourProgram();
  const child = spawn(ours.executable, [...ours.words, ...words]);
  onTestFinished(() => void child.kill("SIGKILL"));
  child.stdout.destroy();
  child.stderr.destroy();
  return child;
}

describe.skipIf(process.platform === "win32")("if its output cannot be written", () => {
  it("a sidecar keeps serving until SIGTERM, and exits with 0", async () => {
    const [http, rpc] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const ui = startWithoutReader("ui", `-http-addr=${http}`, `-rpc-addr=${rpc}`);
    const exit = once(ui, "exit");

    await until("the sidecar responds", () =>
      fetch(`http://${http}/readyz`).then(
        () => true,
        () => false,
      ),
    );
    ui.kill("SIGTERM");

    expect(await exit).toEqual([0, null]);
  });

  it("a one-shot command exits with 1", async () => {
    expect(await once(startWithoutReader("keygen"), "exit")).toEqual([1, null]);
  });
});
