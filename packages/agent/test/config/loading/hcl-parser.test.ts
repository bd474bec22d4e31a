import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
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

function examine(
  files: Record<string, string | Buffer>,
  flags: (directory: string) => string[] = (directory) => [`-config-dir=${directory}`],
) {
  const directory = mkdtempSync(join(tmpdir(), "hcl-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    if (text === "/") mkdirSync(join(directory, name));
    else writeFileSync(join(directory, name), text);
  }
  const { config, faults, notices, brokenFiles } = readConfigSources(
    flags(directory),
    () => "host",
  );
  return { services: config.services, faults, notices: notices.join("\n"), brokenFiles };
}

describe("an .hcl file", () => {
  const web = 'service { name = "web" }\n';
  const check = 'check {\n name = "Zürich"\n service_id = "web"\n ttl = "5s"\n}\n';

  it.each([
    ["is in Windows-1252", Buffer.from(check, "latin1")],
    ["is in UTF-16 without a byte-order mark", Buffer.from(check, "utf16le")],
    ["has lost its first line", check.replace("check {", "")],
  ])("leaves no service without its check if it %s", (_, text) => {
    expect(examine({ "check.hcl": text, "web.hcl": web })).toMatchObject({
      services: [],
      brokenFiles: [{ file: expect.stringContaining("check.hcl") as string }],
    });
  });

  it("is broken if it has a service in another encoding, but not if it has no definitions", () => {
    const comment = "# Zürich\n";
    const files = { "a.hcl": comment, "web.hcl": comment + web };
    const encoded = Object.entries(files).map(
      ([name, text]) => [name, Buffer.from(text, "latin1")] as const,
    );

    expect(examine(Object.fromEntries(encoded)).brokenFiles).toMatchObject([
      { fault: expect.stringContaining("web.hcl': line 1 is not UTF-8 text") as string },
    ]);
  });

  it("provides services and checks, and causes a warning about other settings", () => {
    const text =
      'bind_addr = "::"\nservices { name = "a" }\nservices { name = "b" }\ncheck { name = "c", ttl = "5s" }';

    expect(examine({ "a.hcl": text })).toEqual({
      services: [
        { service: { name: "a" } },
        { service: { name: "b" } },
        { check: { name: "c", ttl: "5s" } },
      ],
      faults: [],
      brokenFiles: [],
      notices: expect.stringMatching(
        /only services and checks are loaded from .*a\.hcl', ignoring bind_addr.*use 'bind'/,
      ) as string,
    });
  });

  it.each([
    ["cannot be read", "# service {\nenable_script_check {", /line 2: expected a key/],
    ["is a folder", "/", /a\.hcl/],
    ["asks for the mesh", 'service { name = "a", connect { sidecar_service {} } }', /"connect"/],
    ["repeats a later file", 'service { name = "json" }', /json is declared twice/],
    ["repeats a flag", 'service { name = "flag" }', /flag is declared twice/],
    ["is too large", `service { name = "a", tags = ["${"x".repeat(70_000)}"] }`, /64 KiB/],
    [
      "has a check that cannot run",
      'service { name = "a" }\ncheck { name = "c", service_id = "a", udp = ":53" }',
      /a service and its checks.*"udp"/,
    ],
  ])("in a directory does not prevent startup if it %s", (_, text, warning) => {
    const files = {
      "a.hcl": text,
      "b.hcl": 'service { name = "hcl" }',
      "c.json": '{"services": ["json:80"]}',
    };

    expect(examine(files, (directory) => [`-config-dir=${directory}`, "-service=flag:80"])).toEqual(
      {
        services: [{ service: { name: "hcl" } }, "json:80", "flag:80"],
        faults: [],
        brokenFiles: [],
        notices: expect.stringMatching(warning) as string,
      },
    );
  });

  it.each([
    'check {\n  name = "c"\n  ttl = "5s\n}',
    'Services = [{ name = "a" ',
    'check\n  name = "c"\n}',
    '{"service": {"name": ',
    'check { name = "c", service_id = "json", tcp = ":80", intervall = "5s" }',
    'check { name = "c", service_id = "jsn", ttl = "5s" }',
    'check { name = "c", udp = ":53" }',
  ])(
    "in a directory is reported as broken, without preventing startup, if a check may be lost: %j",
    (text) => {
      expect(examine({ "a.hcl": text, "c.json": '{"services": ["json:80"]}' })).toMatchObject({
        services: ["json:80"],
        faults: [],
        brokenFiles: [{ fault: expect.stringContaining("a.hcl") as string }],
      });
    },
  );

  describe("with a syntax error", () => {
    const BROKEN_CHECK = 'check {\n  service_id = "web"\n  tcp = ":80\n}';

    it.each(["", "checks = []", "check {}"])(
      "in a check stops an unchecked service from starting as passing: %j",
      (rest) => {
        const files = { "a.hcl": BROKEN_CHECK, "web.hcl": `service { name = "web"\n${rest}\n}` };

        expect(examine(files)).toMatchObject({
          services: [],
          faults: [],
          notices: expect.stringMatching(/skips the service web of '.*web\.hcl'/) as string,
        });
      },
    );

    it("in a check also skips an unchecked service that is passed with -config-file", () => {
      const files = { "a.hcl": BROKEN_CHECK, "web.hcl": 'service { name = "web" }' };

      const { services } = examine(files, (directory) => [
        `-config-file=${directory}/web.hcl`,
        `-config-dir=${directory}`,
      ]);

      expect(services).toEqual([]);
    });

    it("in a check keeps the services that have a check, in whichever file", () => {
      const { faults, services } = examine({
        "a.hcl": BROKEN_CHECK,
        "b.hcl": `service { name = "own", check { ttl = "5s" } }
          service { name = "api", id = "in-hcl" }
          service { name = "in-json" }`,
        "c.hcl": 'check { name = "c", service_id = "in-hcl", ttl = "5s" }',
        "d.json": '{"check": {"name": "d", "service_id": "in-json", "ttl": "5s"}}',
      });

      expect([faults, services.length]).toEqual([[], 5]);
    });

    it.each([
      'check  id = "c"\n  service_id = "web"\n}',
      'check {\n  name = "disk"\n  ttl = "5s\n}',
      'check { name = "c", service_id = "wbe", ttl = "5s" }',
      'check { name = "c", servce_id = "web", ttl = "5s" }',
    ])("or a misspelling in a check skips an unchecked service: %j", (text) => {
      const files = { "a.hcl": text, "web.hcl": 'service { name = "web" }' };

      expect(examine(files)).toMatchObject({ services: [], faults: [] });
    });

    it.each([
      'job "batch" {\n  service {\n    check {\n      port = var.port\n    }\n  }\n}',
      'service { name = "checkout", port = var.port }',
    ])("but no standalone check keeps the other services: %j", (job) => {
      expect(examine({ "job.hcl": job, "web.hcl": 'service { name = "web" }' })).toMatchObject({
        services: [{ service: { name: "web" } }],
        faults: [],
      });
    });
  });

  it("must be valid if it is passed with -config-file", () => {
    const { faults } = examine({ "a.hcl": "service {" }, (directory) => [
      `-config-file=${directory}/a.hcl`,
    ]);

    expect(faults).toEqual([expect.stringMatching(/a\.hcl': line 1: expected a key/)]);
  });
});

describe("a Consul agent configuration file", () => {
  it("gets advice on only_passing, and on a role in node_meta", () => {
    const { faults } = examine({
      "consul.json": '{"dns_config": {"only_passing": true}, "node_meta": {"role": "web"}}',
    });

    expect(faults.join()).toMatch(/'dns_only_passing'.*rename a 'role' key/);
  });

  it("is rejected with advice for each Consul setting", () => {
    const { faults } = examine({
      "consul.json":
        '{"bind_addr": "::", "data_dir": "/opt/consul", "server": true, "watches": []}',
    });

    expect(faults.join()).toMatch(
      /'bind_addr' is a Consul agent setting: use 'bind'\..*'snapshot_path'.*no servers.*'consul watch'/,
    );
    expect(faults.join()).not.toContain("Did you mean");
  });
});
