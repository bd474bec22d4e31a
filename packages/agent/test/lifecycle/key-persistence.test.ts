import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Keyring } from "@x/swim";
import { expect, it, onTestFinished } from "vitest";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { agentKeys } from "../../src/state/load-tags-and-keys.ts";

const keyOf = (byte: number): Buffer => Buffer.alloc(32, byte);

it.each([
  ["holds the same keys", [1, 2], "file"],
  ["lacks only a secondary key", [1], "file"],
  ["has another valid key as its primary key", [2, 1], "file"],
  ["lacks the primary key", [2], "outdated"],
  ["has a retired key as its primary key", [3, 1], "outdated"],
  ["is empty", [], "outdated"],
  ["has been removed", undefined, "outdated"],
])("a keyring file that %s", async (_, saved, expected) => {
  const directory = mkdtempSync(join(tmpdir(), "keyring-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const keyringFile = join(directory, "keyring");
  const texts = saved?.map((byte) => keyOf(byte).toString("base64"));
  if (texts !== undefined) writeFileSync(keyringFile, JSON.stringify(texts));
  const inUse = Keyring.create([keyOf(2)], keyOf(1));

  const { keyPersistence } = agentKeys({ ...defaultAgentConfig, keyringFile }, inUse);

  expect(await keyPersistence()).toBe(expected);
});
