/** Tests the bundled code that users install, which the unit tests do not run. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { checkoutOf, documentedVersions, freePort } from "@x/test-support";
import { build, type BuildOptions } from "esbuild";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { packInto, publishedPackages, withOurs } from "../../../run/release/pack.mjs";
import { root } from "../../../run/bundle/workspace.mjs";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const directory = mkdtempSync(join(tmpdir(), "packages-alone-"));
let tarballs: Map<string, string>;

beforeAll(async () => {
  tarballs = await packInto(join(directory, "tarballs"));
}, 300_000);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Creates a project that has only these packages and their dependencies. */
function projectWith(...names: readonly string[]): string {
  const cwd = mkdtempSync(join(directory, "project-"));
  writeFileSync(join(cwd, "package.json"), '{"private": true, "type": "module"}');
  const files = new Set<string>(names.flatMap((name) => withOurs(name, tarballs)));
  const words = ["install", "--no-audit", "--no-fund", "--prefer-offline", ...files];
  execFileSync("npm", words, { cwd, stdio: "pipe" });
  return cwd;
}

/**
 * Installs a package alone, and returns the paths of the first example in its README, as each
 * documented version has it.
 */
async function readmePrograms(name: string): Promise<string[]> {
  const project = projectWith(name);
  const checkouts = await Promise.all(documentedVersions().map(checkoutOf));
  const examples = checkouts.map((checkout) => {
    const readme = readFileSync(
      join(checkout, name.replace("@x", "packages"), "README.md"),
      "utf8",
    );
    return /```(ts|js)\n([\s\S]*?)```/.exec(readme) ?? [];
  });
  const languages = new Map(examples.map(([, language, code = ""]) => [code, language]));
  return [...languages].map(([code, language]) => {
    const cwd = mkdtempSync(join(project, "example-"));
    writeFileSync(join(cwd, `program.${language}`), code);
    if (language === "ts") compile(cwd);
    return join(cwd, "program.js");
  });
}

/** Compiles `program.ts`, including its `await using`, as a user's build would. */
function compile(cwd: string): void {
  expect(tsc(cwd, "--declaration", "program.ts")).toMatchObject({ stdout: "", status: 0 });
}

function tsc(cwd: string, ...args: readonly string[]) {
  const program = join(root, "node_modules", "typescript", "bin", "tsc");
  const options = ["--module", "nodenext", "--target", "es2022", "--skipLibCheck", "--strict"];
  const types = ["--types", "node", "--typeRoots", join(root, "node_modules", "@types")];
  return spawnSync(process.execPath, [program, ...options, ...types, ...args], {
    cwd,
    encoding: "utf8",
  });
}

/** The code blocks of the manual and the READMEs that import our libraries, by file name. */
function documentedExamples(checkout: string): Map<string, string> {
  const pages = ["docs/guides", "docs/operations", "docs/reference"]
    .flatMap((folder) => readdirSync(join(checkout, folder)).map((name) => `${folder}/${name}`))
    .concat(readdirSync(join(checkout, "packages")).map((name) => `packages/${name}/README.md`))
    .concat("README.md");
  return new Map(
    pages.flatMap((page) =>
      (readFileSync(join(checkout, page), "utf8").match(/(?<=```[jt]s\n)[^]*?(?=```)/g) ?? [])
        .map((code, index) => [`${page.replaceAll(/\W/g, "-")}-${index}.ts`, code] as const)
        .filter(([, code]) => code.includes('from "@x/')),
    ),
  );
}

function evaluate(cwd: string, code: string): string {
  const args = ["--enable-source-maps", "--input-type=module"];
  return execFileSync(process.execPath, args, {
    cwd,
    input: code,
    encoding: "utf8",
    timeout: 60_000,
  });
}

describe("a package that is installed alone", () => {
  async function startAgent(options: { bindPort?: number; flags?: string[] } = {}) {
    const group = new AgentGroup();
    onTestFinished(() => group.close());
    return group.start(ourProgram(), { node: "web-1", ...options });
  }

  it.each([
    ["@x/vivaldi", /^stockholm \d+ ms/],
    ["@x/gossip-broadcast", /after anti-entropy: 50 of 50/],
    ["@x/swim", /^(?=.*eve is dead)(?=.*ben is left).*still here: ann/s],
    ["@x/services", /\d:\d+/],
    ["@x/serf", /deploy v1\.2\.3/],
    ["@x/shards", /^blue\ntrue/],
  ])("%s runs its README example", async (name, expected) => {
    const options = { encoding: "utf8", timeout: 60_000 } as const;

    for (const file of await readmePrograms(name))
      expect(execFileSync(process.execPath, [file], options)).toMatch(expected);
  });

  it.each([
    ["@x/agent", /web-1 at [\d.:]+ is alive/],
    ["@x/gateway", /^200 /m],
  ])("%s runs its README example beside an agent", async (name, expected) => {
    const { rpc } = await startAgent();
    for (const file of await readmePrograms(name)) {
      writeFileSync(file, readFileSync(file, "utf8").replace("127.0.0.1:7373", rpc));

      const program = new RunningProgram(process.execPath, [file], { SERF_RPC_ADDR: rpc }, name);
      onTestFinished(async () => void (await program.kill()));

      await expect.poll(() => program.output).toMatch(expected);
    }
  });

  it("@x/serf-cli passes an invitation from serf invite to serf init", async () => {
    const cwd = projectWith("@x/serf-cli");
    const program = join(cwd, "node_modules", ".bin", "serf");
    const serf = (words: string, input = "") =>
      spawnSync(program, words.split(" "), { cwd, input, encoding: "utf8" });
    const bindPort = await freePort();
    expect(serf(`init -dir=a -new 127.0.0.1:${bindPort}`).stdout).toMatch(/^Created /);
    await startAgent({ bindPort, flags: [`-config-dir=${join(cwd, "a")}`] });

    const invitation = serf("invite -dir=a").stdout;

    // The absence of a warning shows that the seed has accepted the key.
    expect(serf("init -dir=b -invitation=-", invitation)).toMatchObject({ status: 0, stderr: "" });
    expect(serf("invite -dir=b").stdout).toBe(invitation);
  });
});

describe("the packed libraries", () => {
  const libraries = readdirSync(join(root, "packages"))
    .map((name) => `@x/${name}`)
    .filter((name) => publishedPackages().includes(name));
  let project: string;
  beforeAll(() => {
    project = projectWith(...libraries);
    // The documented examples also import these packages.
    for (const path of ["node_modules/vitest", "tools/bench/node_modules/undici"])
      symlinkSync(join(root, path), join(project, "node_modules", basename(path)), "junction");
  }, 180_000);

  it.each(documentedVersions())(
    "print what the comments say in the main README of %s",
    async (version) => {
      const readme = readFileSync(join(await checkoutOf(version), "README.md"), "utf8");
      const examples = readme.match(/(?<=```js\n)[^]*?(?=```)/g) ?? [];

      expect(examples).not.toEqual([]);
      for (const code of examples) {
        const expected = code.match(/(?<=console\.log.*; \/\/ ).*/g)?.sort();
        expect(evaluate(project, code).trim().split("\n").sort()).toEqual(expected);
      }
    },
  );

  it.each(documentedVersions())(
    "accept the documented examples of %s in a strict type check",
    async (version) => {
      const checkout = await checkoutOf(version);
      const examples = documentedExamples(checkout);
      // The library guide links to this example instead of showing it.
      const linked = join(checkout, "examples/node-program/beside-agent.mjs");
      examples.set("beside-agent.ts", readFileSync(linked, "utf8"));
      for (const [name, code] of examples) writeFileSync(join(project, name), code);

      // The JavaScript examples do not annotate their parameters.
      const result = tsc(project, "--noEmit", "--noImplicitAny", "false", ...examples.keys());

      expect([...examples.keys()]).toContain("docs-guides-libraries-md-0.ts");
      expect(result).toMatchObject({ stdout: "", status: 0 });
    },
  );

  it("accept the manual's examples with the configuration of tsc --init", () => {
    const cwd = mkdtempSync(join(project, "init-"));
    for (const [name, code] of documentedExamples(root)) writeFileSync(join(cwd, name), code);
    const program = join(root, "node_modules", "typescript", "bin", "tsc");
    const run = (...args: readonly string[]) =>
      spawnSync(process.execPath, [program, ...args], { cwd, encoding: "utf8" });
    run("--init");

    const types = ["--types", "node", "--typeRoots", join(root, "node_modules", "@types")];
    // The JavaScript examples do not annotate their parameters.
    const result = run(...types, "--noImplicitAny", "false");

    expect(result).toMatchObject({ stdout: "", status: 0 });
    expect(readdirSync(cwd)).toContain("docs-guides-libraries-md-0.js");
  });

  it("have the exports, class names and class identities of the unbundled build", () => {
    const code = `
      import { createRequire } from "node:module";
      const require = createRequire(process.cwd() + "/");
      const firstPlaces = new Map();
      for (const library of ${JSON.stringify(libraries)}) {
        for (const path of Object.keys(require(library + "/package.json").exports)) {
          // The unbundled build has the support layer in a package of its own.
          if (path.endsWith(".json") || path.endsWith("/support/internal")) continue;
          const entry = library + path.slice(1);
          for (const [key, value] of Object.entries(await import(entry))) {
            if (!firstPlaces.has(value)) firstPlaces.set(value, entry + " " + key);
            console.log(entry, key, typeof value, value?.name, "is", firstPlaces.get(value));
          }
        }
      }`;

    const unbundled = join(directory, "unbundled");
    mkdirSync(join(unbundled, "node_modules"), { recursive: true });
    symlinkSync(join(root, "packages"), join(unbundled, "node_modules/@x"), "junction");

    const packed = evaluate(project, code).split("\n");

    expect(packed).toContainEqual(expect.stringMatching(/^@x\/swim Keyring function Keyring is /));
    expect(packed).toEqual(evaluate(unbundled, code).split("\n"));
  });

  it("let a user's declarations name the types that public types refer to", () => {
    const code = `
      import type { ServiceInput } from "@x/agent";
      import { Catalogue, checksOf, type MemberState } from "@x/services";
      export const entries = (all: ServiceInput[]) => all.filter((one) => typeof one !== "string");
      export const copy = (state: MemberState) => ({ ...state });
      export const checks = (state: MemberState) => checksOf(state).map((one) => ({ ...one }));
      export const options = (...args: ConstructorParameters<typeof Catalogue>) => args;`;
    writeFileSync(join(project, "program.ts"), code);

    compile(project);

    expect(readFileSync(join(project, "program.d.ts"), "utf8")).toContain("StandaloneCheckEntry");
  });

  it("throw the exported error classes across packages, with stack traces in the sources", () => {
    const code = `
      import { startSerf } from "@x/serf/node";
      import { KeyringError } from "@x/swim";
      const error = await startSerf({ name: "a", bind: "127.0.0.1:0", encryptKey: "AAAA" }).catch((e) => e);
      console.log(error instanceof KeyringError, error.stack);`;

    expect(evaluate(project, code)).toMatch(/^true .*node_modules\/@x\/swim\/src\/keyring\.ts:\d/s);
  });

  it.each([
    ["swim", "startSwim"],
    ["serf", "startSerf"],
  ])("run a member of @x/%s in a worker thread", (name, start) => {
    const code = `
      import { ${start} } from "@x/${name}/node";
      import { ${start}Thread } from "@x/${name}/thread";
      const options = { bind: "127.0.0.1:0", encryptKey: btoa("k".repeat(32)) };
      const main = await ${start}({ name: "main", ...options });
      const thread = await ${start}Thread({ name: "thread", ...options });
      await thread.join("127.0.0.1:" + main.localMember.endpoint.port);
      console.log(thread.members.map(({ name }) => name).sort().join());
      await Promise.all([thread.close(), main.close()]);`;

    expect(evaluate(project, code)).toBe("main,thread\n");
  });

  it.each([
    "@x/agent/formats",
    "@x/gossip-broadcast",
    "@x/serf",
    "@x/serf/services",
    "@x/services",
    "@x/swim",
    "@x/swim/wire",
    "@x/vivaldi",
  ])("let %s be bundled for a browser", async (entry) => {
    const stdin = { contents: `export * from "${entry}";`, resolveDir: project };

    const result = await build({ stdin, bundle: true, platform: "browser", write: false });

    expect([...result.errors, ...result.warnings]).toEqual([]);
  });

  it("let a bundler drop CoordinateClient from a page that only compares coordinates", async () => {
    const code = 'export { estimatedRttSeconds } from "@x/vivaldi";';

    expect((await bundle(code, { minify: true })).length).toBeLessThan(2_000);
  });

  it("run startNode from an ES module bundle, without the template engine", async () => {
    const code = `
      import { startNode } from "@x/gateway/node";
      const any = "127.0.0.1:0";
      const node = await startNode({
        config: { bind: any, rpcAddress: any, httpAddress: any, dnsAddress: any, consulAddress: any },
      });
      console.log((await fetch(node.httpUrl + "v1/members")).status);
      await node.close();`;

    const bundled = await bundle(code, { platform: "node" });

    expect(bundled.includes("node_modules/liquidjs")).toBe(false);
    expect(evaluate(directory, bundled)).toBe("200\n");
  });

  /** Bundles an application with esbuild, as an ES module. */
  async function bundle(contents: string, options: BuildOptions): Promise<string> {
    const stdin = { contents, resolveDir: project };
    const result = await build({ ...options, stdin, bundle: true, format: "esm", write: false });
    return result.outputFiles.map(({ text }) => text).join("");
  }
});
