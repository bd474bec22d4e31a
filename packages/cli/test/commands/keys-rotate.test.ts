import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { realAgent } from "../support/real-agent.ts";

const OLD_KEY = Buffer.alloc(32, 1).toString("base64");

it("serf keys -rotate replaces the key in every keyring file, and does not print it", async () => {
  const directory = mkdtempSync(join(tmpdir(), "keys-rotate-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = [join(directory, "a"), join(directory, "b")] as const;
  for (const file of files) writeFileSync(file, JSON.stringify([OLD_KEY]), { mode: 0o600 });
  // The LAN profile gives a busy machine more time to respond.
  const a = await realAgent("a", { profile: "lan", keyringFile: files[0] });
  const b = await realAgent("b", { profile: "lan", keyringFile: files[1], retryJoin: [a.address] });
  await until("they have met", () => a.alive().length + b.alive().length === 4);

  const { exitCode, stdout, stderr } = await a.serf(["keys", "-rotate"]);

  expect([exitCode, stdout]).toEqual([0, expect.stringContaining("the key on all 2 members.")]);
  const [keys, others] = files.map((file) => JSON.parse(readFileSync(file, "utf8")) as string[]);
  expect([keys, others]).toEqual([[expect.not.stringContaining(OLD_KEY)], keys]);
  expect(stdout + stderr).not.toContain(keys?.[0]);
});
