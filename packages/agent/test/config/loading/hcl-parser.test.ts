import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isFullSuite, runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  HCL_DEPTH_LIMIT,
  HCL_LENGTH_LIMIT,
  HclError,
  parseHcl,
} from "../../../src/config/loading/hcl-parser.ts";
import { readConfigSources } from "../../../src/config/loading/load-config.ts";

describe("HCL", () => {
  it.each<[string, unknown]>([
    [
      'a = "x" # one\r\nb = -1.5e3 // two\r\n/* three\n */ c = true',
      { a: "x", b: -1_500, c: true },
    ],
    [
      'a { b = 1, "c d" = [1, "2", { e = false },] }',
      { a: { b: 1, "c d": [1, "2", { e: false }] } },
    ],
    ["a { n = 1 }\na = { n = 2 }\na = [{ n = 3 }]", { a: [{ n: 1 }, { n: 2 }, { n: 3 }] }],
    ['a "lan" { n = 1 }\na wan { n = 2 }', { a: { lan: { n: 1 }, wan: { n: 2 } } }],
    [String.raw`a = "\"\\\n\u00e9\U0001F600 # $5"`, { a: '"\\\né😀 # $5' }],
    ['a = "${f("x")}"', { a: '${f("x")}' }],
    ["a = <<END\n  x\nEND\nb = <<-END\n    y\n  END\n", { a: "  x\n", b: "  y\n" }],
    ["a = <<END \rx\rEND\t\r", { a: "x\n" }],
    ["", {}],
  ])("reads %j", (text, value) => {
    expect(parseHcl(text)).toEqual(value);
  });

  it.each([
    ["a = web", "expected a double-quoted string"],
    ["a = 'web'", "expected a double-quoted string"],
    ["a = 010", "a decimal number"],
    ["a = 10s", "a decimal number"],
    ["a: 1", "expected = or {"],
    ['a = "x\n"', "unterminated string"],
    ['a = "C:\\dir"', "write a backslash as"],
    ['a = "${"', "${ must be closed by }"],
    ["a = [1 2]", "expected a comma"],
    ["a { b = 1", "expected a key or }"],
    ["a = 1, a = 2", 'duplicate key "a"'],
    ["/* a = 1", "unterminated comment"],
    ["a = <<END\n", "expected a line with only END"],
    [`a = ${"[".repeat(100_000)}`, `more than ${HCL_DEPTH_LIMIT} levels`],
  ])("reports a syntax error with its line number (%#)", (text, why) => {
    expect(() => parseHcl(`# first\n${text}`)).toThrow(
      text.includes("<<") ? "line 3: " : "line 2: ",
    );
    expect(() => parseHcl(text)).toThrow(why);
  });

  it.runIf(isFullSuite())("accepts input up to the size limit, and rejects longer input", () => {
    const text = "a{}\n".repeat(HCL_LENGTH_LIMIT / 4);

    expect(parseHcl(text)["a"]).toHaveLength(HCL_LENGTH_LIMIT / 4);
    expect(() => parseHcl(`${text} `)).toThrow("1 MiB");
  });

  it("round-trips any value, regardless of whitespace and comments", async () => {
    const text = fc.string({ unit: "binary", maxLength: 6 }).filter((each) => !each.includes("${"));
    const { block } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        text,
        fc.integer(),
        fc.boolean(),
        fc.array(tie("value"), { maxLength: 3 }),
        tie("block"),
      ),
      block: fc.dictionary(text, tie("value"), { maxKeys: 3 }),
    }));
    const pairs = (value: object, gap: string): string =>
      Object.entries(value)
        .map(([key, each]) => [JSON.stringify(key), "=", written(each, gap)].join(gap))
        .join(`${gap}\n`);
    const written = (value: unknown, gap: string): string => {
      if (Array.isArray(value))
        return `[${value.map((each) => written(each, gap)).join(`,${gap}`)}]`;
      return typeof value === "object"
        ? `{${gap}${pairs(value ?? {}, gap)}}`
        : JSON.stringify(value);
    };

    await fc.assert(
      fc.property(block, fc.constantFrom("", " ", "\t/* } */", " # {\r\n"), (value, gap) => {
        expect(JSON.stringify(parseHcl(pairs(value as object, gap)))).toBe(JSON.stringify(value));
      }),
    );
  });

  it("either parses arbitrary input or throws an HclError with a line number", async () => {
    const piece = fc.constantFrom(
      ...'a = { } [ ] , " \\ \n 1 . ${ <<E E /* */ # \\u12 true'.split(" "),
      " ",
    );

    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 20, size: "max" }), (pieces) => {
        try {
          expect(parseHcl(pieces.join(""))).toBeTypeOf("object");
        } catch (error) {
          expect(error).toBeInstanceOf(HclError);
          expect((error as HclError).message).toMatch(/^line \d+: /);
        }
      }),
      { numRuns: runCount(1_000) },
    );
  });
});

function examine(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), "hcl-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return readConfigSources([`-config-dir=${directory}`], () => "host");
}

describe("a Consul agent configuration file", () => {
  it("gets advice on only_passing, and on a role in node_meta", () => {
    const { errors } = examine({
      "consul.json": '{"dns_config": {"only_passing": true}, "node_meta": {"role": "web"}}',
    });

    expect(errors.join()).toMatch(/'dns_only_passing'.*rename a 'role' key/);
  });

  it("is rejected with advice for each Consul setting", () => {
    const { errors } = examine({
      "consul.json":
        '{"bind_addr": "::", "data_dir": "/opt/consul", "server": true, "watches": []}',
    });

    expect(errors.join()).toMatch(
      /'bind_addr' is a Consul agent setting: use 'bind'\..*'snapshot_path'.*no servers.*'consul watch'/,
    );
    expect(errors.join()).not.toContain("Did you mean");
  });
});
