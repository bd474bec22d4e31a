import { describe, expect, it } from "vitest";
import { checkBundles } from "../bundle.mjs";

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
