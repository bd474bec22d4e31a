import fs from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { bundleProgram, checkBundles, replaceFile } from "../../bundle/bundle.mjs";

/** Describes a bundle as esbuild does, given the files that it loads or contains. */
function output(entryPoint: string, ...files: readonly string[]) {
  const sources = [entryPoint, ...files.filter((file) => file.endsWith(".ts"))];
  return {
    entryPoint,
    inputs: Object.fromEntries(sources.map((file) => [file, {}])),
    imports: files.filter((file) => !sources.includes(file)).map((path) => ({ path })),
  };
}

function check(files: { readonly serf: string[]; readonly agent: string[] }): void {
  const outputs = {
    "serf.cjs": output("main.ts", ...files.serf),
    "agent.cjs": output("agent.ts", ...files.agent),
    "mdns.cjs": output("mdns.ts", "node:dgram"),
  };
  checkBundles(
    Object.keys(outputs).map((name) => ({ name })),
    outputs,
  );
}

describe("the build", () => {
  it("accepts a bundle that is loaded indirectly", () => {
    expect(() => check({ serf: ["./agent.cjs"], agent: ["./mdns.cjs"] })).not.toThrow();
  });

  it("fails if nothing loads a bundle", () => {
    expect(() => check({ serf: ["./agent.cjs"], agent: ["mdns.ts"] })).toThrow(
      "nothing loads mdns.cjs",
    );
  });

  it("fails if one bundle loads a module and another contains it", () => {
    expect(() => check({ serf: ["./agent.cjs", "./mdns.cjs"], agent: ["mdns.ts"] })).toThrow(
      "agent.cjs contains a copy of mdns.cjs",
    );
  });
});

describe("the bundles of serf", () => {
  let directory: string;

  beforeAll(async () => {
    directory = fs.mkdtempSync(join(tmpdir(), "bundle-"));
    await bundleProgram("serf", directory);
    return () => fs.rmSync(directory, { recursive: true });
  });

  it("export every name that the commands import from the gateway", async () => {
    const sources = {
      ...(await import("../../../../packages/gateway/src/index.ts")),
      ...(await import("../../../../packages/gateway/src/internal.ts")),
    };

    const bundled = createRequire(import.meta.url)(join(directory, "gateway.cjs")) as object;

    expect(Object.keys(sources).filter((name) => !(name in bundled))).toEqual([]);
  });

  // V8 keeps a bundle's source in memory, and one character beyond Latin-1 doubles its size.
  // esbuild escapes such characters except in regular expressions and tagged templates.
  it("contain only ASCII if agents and commands load them at startup", () => {
    for (const name of ["serf.cjs", "agent.cjs"]) {
      const source = fs.readFileSync(join(directory, name), "utf8");
      expect(source.match(/\P{ASCII}.{0,60}/gu)).toBeNull();
    }
  });
});

/** Creates a bundle on a file system whose `fsync` fails with `code`, if one is given. */
function oldBundle(code?: string) {
  const directory = fs.mkdtempSync(join(tmpdir(), "bundle-"));
  const file = join(directory, "serf.cjs");
  fs.writeFileSync(file, "old");
  const read = (): string => fs.readFileSync(file, "utf8");
  const syncs: unknown[] = [];
  const sync = vi.spyOn(fs, "fsyncSync").mockImplementation((descriptor) => {
    if (code !== undefined) throw Object.assign(new Error(code), { code, syscall: "fsync" });
    syncs.push({ bytes: fs.fstatSync(descriptor).size, installed: read() });
  });
  onTestFinished(() => {
    sync.mockRestore();
    fs.rmSync(directory, { recursive: true });
  });
  return { file, read, syncs };
}

describe("a new bundle", () => {
  it("is synced before it replaces the old one", () => {
    const { file, read, syncs } = oldBundle();

    replaceFile(file, "newer");

    expect([syncs, read()]).toEqual([[{ bytes: 5, installed: "old" }], "newer"]);
  });

  it.each(["EINVAL", "ENOSYS", "ENOTSUP", "EPERM"])("needs no support for fsync (%s)", (code) => {
    const { file, read } = oldBundle(code);

    replaceFile(file, "newer");

    expect(read()).toBe("newer");
  });

  it.each(["EIO", "ENOSPC"])("does not replace the old one if fsync reports %s", (code) => {
    const { file, read } = oldBundle(code);

    expect(() => replaceFile(file, "newer")).toThrow(code);
    expect(read()).toBe("old");
  });
});
