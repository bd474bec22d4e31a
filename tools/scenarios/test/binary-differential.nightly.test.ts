/**
 * A differential test of Bun's AOT compiler. Binaries that are built from the same code get the
 * same valid and mutated inputs, and must respond alike and survive. It needs root on Linux.
 *
 * `SERF_BYTECODE`, `SERF_AOT` and `SERF_PROOF_CHECKS` name the binaries. `DIFFERENTIAL_SEED` selects
 * the inputs, and `DIFFERENTIAL_BATCHES` sets the number of batches for each surface.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { allSurfaces } from "../src/binary-differential/all-surfaces.ts";
import { compareTranscripts, recordTranscript } from "../src/binary-differential/transcript.ts";

function binaryIn(variable: string, build: string): string {
  const path = process.env[variable];
  if (!path) throw new Error(`set ${variable} to a binary from "npm run build:executable${build}"`);
  return path;
}

const BYTECODE = binaryIn("SERF_BYTECODE", " -- --jit");
const AOT = binaryIn("SERF_AOT", "");
/** This binary aborts if a value does not have the type that the compiler has inferred. */
const PROOF_CHECKS = binaryIn("SERF_PROOF_CHECKS", " -- --proof-checks");
const seed = Number(process.env["DIFFERENTIAL_SEED"] || 1);
const batchCount = Number(process.env["DIFFERENTIAL_BATCHES"] || 25);

function executableFile(content: string | Uint8Array): string {
  const directory = mkdtempSync(join(tmpdir(), "serf-altered-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "serf");
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

/** Copies the AOT binary, and replaces a string constant with another of the same length. */
function alteredBinary(original: string, replacement: string): string {
  const content = readFileSync(AOT, "latin1");
  expect(content.includes(original), `the binary contains "${original}"`).toBe(true);
  return executableFile(Buffer.from(content.replaceAll(original, replacement), "latin1"));
}

describe(`the AOT binaries with seed ${seed}`, { timeout: batchCount * 600_000 }, () => {
  it.for(Object.entries(allSurfaces))("respond like bytecode: %s", async ([surface, make]) => {
    const campaign = { surface, seed, batchCount };
    const expected = await recordTranscript(BYTECODE, campaign);
    // Agents that rejected every input would also respond alike.
    const { success } = make();
    expect(expected.some(({ outcome }) => success.test(outcome))).toBe(true);

    for (const binary of [AOT, PROOF_CHECKS]) {
      const actual = await recordTranscript(binary, campaign);
      const { comparedCount, difference } = compareTranscripts(expected, actual);
      console.log(`${binary}: compared ${comparedCount} of ${expected.length} outcomes`);
      expect.soft(difference, binary).toBeUndefined();
      expect(comparedCount, "outcomes that were in time").toBeGreaterThan(expected.length / 2);
    }
  });
});

describe("the differential test", { timeout: 600_000 }, () => {
  const campaign = { surface: "RPC", seed: 1, batchCount: 1 };

  it("detects a binary in which one character is altered", async () => {
    const altered = alteredBinary("Unsupported command", "Unsupported commanD");

    const { difference } = compareTranscripts(
      await recordTranscript(BYTECODE, campaign),
      await recordTranscript(altered, campaign),
    );

    const [expected, actual] = difference ?? [];
    expect(expected?.outcome).toContain("Unsupported command");
    expect(actual?.outcome).toContain("Unsupported commanD");
  });

  it("detects an agent that aborts", async () => {
    // This wrapper aborts the agent as soon as an input changes its tags.
    const aborting = executableFile(`#!/bin/sh
      ulimit -c 0
      exec '${resolve(AOT)}' "$@" -event-handler="member-update=kill -ABRT $$"`);

    await expect(recordTranscript(aborting, campaign)).rejects.toThrow("exited with SIGABRT");
  });
});
