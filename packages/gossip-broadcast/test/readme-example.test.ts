import { SeededRandom, seeds } from "@x/simulator";
import { afterEach, expect, it, vi } from "vitest";

afterEach(() => void vi.restoreAllMocks());

it("informs every member: nearly always by gossip, and otherwise by anti-entropy", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  const random = vi.spyOn(Math, "random");

  for (const seed of seeds(20)) {
    random.mockImplementation(new SeededRandom(seed).toFunction());
    // The query makes the module run again.
    await import(`${new URL("../examples/rumour.ts", import.meta.url).href}?seed=${seed}`);
  }

  const countOf = (line: string): number => log.mock.calls.filter(([text]) => text === line).length;
  expect(countOf("after gossip: 50 of 50")).toBeGreaterThanOrEqual(18);
  expect(countOf("after anti-entropy: 50 of 50")).toBe(20);
});
