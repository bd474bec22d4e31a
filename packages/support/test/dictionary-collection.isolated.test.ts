import { expect, it, vi } from "vitest";

it("forces one garbage collection on Bun after many new shapes, and then counts afresh", async () => {
  const gc = vi.fn<() => void>();
  vi.stubGlobal("Bun", { gc });
  vi.resetModules();
  const { dictionaryOf, dictionaryOfParsed } = await import("../src/dictionary.ts");
  vi.unstubAllGlobals();
  const unshared = ["too long to share".repeat(10), 0] as const;
  const others = Array.from({ length: 999 }, (_, index) => [`name-${index}`, 0] as const);
  const parsed = Object.fromEntries([unshared, ...others]);

  for (let count = 0; count < 1_000 && gc.mock.calls.length === 0; count += 1)
    dictionaryOfParsed(parsed);
  for (let count = 0; count < 10; count += 1) dictionaryOf([unshared]);

  expect(gc).toHaveBeenCalledOnce();
});
