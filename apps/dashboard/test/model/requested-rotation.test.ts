import { expect, it, vi } from "vitest";
import { RequestedRotation } from "../../src/model/requested-rotation.ts";

it("keeps the outcome of a rotation whose panel was closed, until it is dismissed", async () => {
  const rotation = new RequestedRotation({
    rotateKey: () => Promise.reject(new Error("db is down")),
  });

  const running = rotation.run();
  rotation.dismiss();
  await running;

  expect(rotation.state).toEqual({ kind: "failed", text: "db is down" });
  rotation.dismiss();
  expect(rotation.state).toEqual({ kind: "idle" });
});

it("starts no second rotation while one is running", async () => {
  const rotateKey = vi.fn<() => Promise<undefined>>(() => Promise.resolve(undefined));
  const rotation = new RequestedRotation({ rotateKey });

  await Promise.all([rotation.run(), rotation.run()]);

  expect([rotateKey.mock.calls.length, rotation.state.kind]).toEqual([1, "done"]);
});

it("starts no second rotation after the panel of a running one was closed", async () => {
  const rotateKey = vi.fn<() => Promise<undefined>>(() => Promise.resolve(undefined));
  const rotation = new RequestedRotation({ rotateKey });

  const running = rotation.run();
  rotation.dismiss();
  expect(rotation.state.kind).toBe("running");
  await Promise.all([running, rotation.run()]);

  expect(rotateKey).toHaveBeenCalledOnce();
});
