import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { createFile } from "../../src/setup/create-file.ts";

// `serf init` never replaces a file, so it could not repair one that a power failure left empty.
it("syncs the whole content before the file appears under its name", async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), "create-file-"));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const path = join(directory, "token");
  const syncs: object[] = [];
  vi.spyOn(fs, "fsyncSync").mockImplementation((file) => {
    const { ino, size } = fs.fstatSync(file);
    syncs.push({ ino, size, isVisible: fs.existsSync(path) });
  });
  syncBuiltinESMExports();

  await createFile(path, "secret", { mode: 0o600 });

  expect(syncs).toContainEqual({ ino: fs.statSync(path).ino, size: 6, isVisible: false });
});
