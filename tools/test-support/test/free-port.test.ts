import { expect, it, vi } from "vitest";

it("never returns a port twice, even when two allocators race for the same block", async () => {
  const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
  const first = await import("../src/index.ts");
  vi.resetModules();
  const second = await import("../src/index.ts");

  const ports = await Promise.all(
    [first, second].flatMap(({ freePort }) => Array.from({ length: 150 }, () => freePort())),
  );
  random.mockRestore();

  expect(second.freePort).not.toBe(first.freePort);
  expect(new Set(ports).size).toBe(300);
});
