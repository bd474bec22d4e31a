import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readConfigFiles, readConfigFilesAsync } from "../../../src/config/loading/config-file.ts";

function directoryWith(files: Record<string, string | Buffer>): string {
  const directory = mkdtempSync(join(tmpdir(), "config-file-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(directory, name), content);
  return directory;
}

describe.each(Object.entries({ readConfigFiles, readConfigFilesAsync }))("%s", (_, read) => {
  it("loads a directory in byte order, and reports every bad file", async () => {
    const directory = directoryWith({ "a.json": "{}", "B.json": "{}", "c.json": "{", "d.hcl": "" });
    mkdirSync(join(directory, "e.json"));
    symlinkSync("gone", join(directory, "f.json"));

    const files = await read([directory, join(directory, "missing")]);

    expect(files.configs.map(({ file }) => basename(file))).toEqual(["B.json", "a.json", "d.hcl"]);
    expect(files).toMatchObject({
      fileCount: 5,
      errors: [
        expect.stringMatching(/^Error decoding .*c\.json/),
        expect.stringMatching(/^Error reading .*f\.json.*dangling symbolic link/),
        expect.stringMatching(/missing: no such file or directory$/),
      ],
      fileErrors: [expect.any(Error), { code: "ENOENT" }, { code: "ENOENT" }],
    });
  });

  it("loads an HCL file whose extension is in upper case, so that no check is lost", async () => {
    const directory = directoryWith({ "WEB.HCL": 'service { name = "web" }' });

    for (const path of [directory, join(directory, "WEB.HCL")])
      expect((await read([path])).configs).toMatchObject([
        { config: { services: [{ service: { name: "web" } }] } },
      ]);
  });

  it("lists the skipped files that look like configuration", async () => {
    const suspects = ["WEB.JSON", "web.conf", "web.json.txt", "web.jsonc", "web.yaml"];
    const others = [".web.conf", "README.md", "haproxy.cfg.liquid", "rpc.token", "web.json.bak"];
    const directory = directoryWith(
      Object.fromEntries([...suspects, ...others].map((name) => [name, "x"])),
    );
    mkdirSync(join(directory, "directory.conf"));

    const { errors, ignoredFiles } = await read([directory]);

    expect([errors, ignoredFiles.map((file) => basename(file))]).toEqual([[], suspects]);
  });

  it.each(["._web.hcl", "._web.json"])(
    "advises deleting the macOS metadata in %s",
    async (name) => {
      const appleDouble = Buffer.from("00051607000200004d6163204f532058", "hex");

      const { errors } = await read([directoryWith({ [name]: appleDouble })]);

      expect(errors).toEqual([expect.stringMatching(/': it is a metadata file .* delete it$/)]);
    },
  );
});
