/** Tests that neither the user's environment nor an earlier test file can break a test file. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";

it("the configuration turns off Node's proxy mode for the workers", async () => {
  vi.stubEnv("NODE_USE_ENV_PROXY", "1");
  vi.stubEnv("NODE_OPTIONS", "--use-env-proxy --no-warnings");
  onTestFinished(() => void vi.unstubAllEnvs());

  await import(new URL("../../../vitest.config.ts", import.meta.url).href);

  expect(process.env["NODE_USE_ENV_PROXY"]).toBeUndefined();
  expect(process.env["NODE_OPTIONS"]?.trim()).toBe("--no-warnings");
});

it.skipIf(process.platform === "win32")("reset-stat.ts repairs the module loader", () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "reset-stat-")));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "real"));
  symlinkSync("real", join(cwd, "link"));
  writeFileSync(join(cwd, "real/later.js"), "");
  const setup = JSON.stringify(new URL("../src/reset-stat.ts", import.meta.url));
  // The standard input of the child process is a socket.
  const script = `require("node:fs").fstatSync(0);
    import(${setup}).then(() => console.log(require.resolve("./link/later.js")));`;
  writeFileSync(join(cwd, "main.cjs"), script);

  const output = execFileSync(process.execPath, ["main.cjs"], { cwd, encoding: "utf8" });

  expect(output.trim()).toBe(join(cwd, "real/later.js"));
});
