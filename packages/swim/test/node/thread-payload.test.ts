import { Worker } from "node:worker_threads";
import { startSwimThread } from "@x/swim/thread";
import { expect, it, onTestFinished, vi } from "vitest";

it("posts only the bytes of a small Buffer to the worker, not its pool block", async () => {
  await using swim = await startSwimThread({ name: "a", bind: "127.0.0.1:0" });
  const post = vi.spyOn(Worker.prototype, "postMessage");
  onTestFinished(() => post.mockRestore());

  await swim.updateMeta(Buffer.from("zone=a"), { timeoutMs: 0 });

  const posted = post.mock.calls
    .flatMap(([message]) => (message as { args?: unknown[] }).args ?? [])
    .filter((value) => value instanceof Uint8Array);
  expect(posted.map(({ buffer }) => buffer.byteLength)).toEqual([6]);
});
