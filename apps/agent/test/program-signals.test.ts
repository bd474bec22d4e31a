import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { ProgramSignals } from "../src/program-signals.ts";

describe("ProgramSignals (agent specification §7)", () => {
  it.each([
    [["SIGINT", "SIGINT"], true],
    [["SIGINT", "SIGTERM"], true],
    [["SIGTERM", "SIGHUP"], true],
    [["SIGINT", "SIGUSR1"], false],
    [["SIGHUP", "SIGINT"], false],
    [["shutdown-requested", "SIGHUP", "SIGTERM"], false],
    [["shutdown-requested", "SIGTERM", "SIGTERM"], true],
  ] as const)("stops after %j, forced: %s", async (events, isForced) => {
    const signals = new ProgramSignals();

    for (const event of events) {
      if (event === "shutdown-requested") signals.stop(event);
      else signals.handle(event);
    }

    expect(await signals.stopped).toBe(events.find((event) => event !== "SIGHUP"));
    expect(await Promise.race([signals.forced.then(() => true), nextTurn(false)])).toBe(isForced);
  });

  it("defers SIGHUP until startup has finished, and remembers it only once", () => {
    const signals = new ProgramSignals();
    const seen: string[] = [];
    for (let count = 0; count < 100; count += 1) signals.handle("SIGHUP");

    signals.onNonStopSignal((signal) => seen.push(signal));
    signals.handle("SIGUSR1");

    expect(seen).toEqual(["SIGHUP", "SIGUSR1"]);
  });
});
