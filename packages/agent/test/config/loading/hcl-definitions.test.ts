import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readConfigSources } from "../../../src/config/loading/load-config.ts";

const CHECK = 'check {\n name = "Zürich"\n service_id = "web"\n ttl = "5s"\n}\n';

describe.each(["-config-dir", "-config-file"])("an .hcl file that is given with %s", (flag) => {
  function load(text: string | Buffer) {
    const directory = mkdtempSync(join(tmpdir(), "hcl-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, "a.hcl");
    writeFileSync(file, text);
    mkdirSync(join(directory, "subdirectory.hcl"));
    return readConfigSources([`${flag}=${flag === "-config-dir" ? directory : file}`], () => "h");
  }

  it("provides services and checks", () => {
    const text =
      'services { name = "a" }\nService { name = "b" }\ncheck { name = "c", ttl = "5s" }';
    const services = [
      { service: { name: "a" } },
      { service: { name: "b" } },
      { check: { name: "c", ttl: "5s" } },
    ];

    expect(load(text)).toMatchObject({ config: { services }, errors: [], notices: [] });
  });

  it.each(["", '# datacenter = "dc1"\n'])("may define nothing: %j", (text) => {
    expect(load(text)).toMatchObject({ errors: [], notices: [], fileCount: 1 });
  });

  it.each([
    ["has a key", 'encrypt = "SECRET"', /not encrypt\. Move this file away.*use 'encrypt_key'/],
    [
      "has a key beside a check",
      `${CHECK}\nencrypt = "SECRET"`,
      /not encrypt\. Correct or delete .*copy a key only if [^.]+\.$/,
    ],
    ["has one of our settings", 'rpc_auth = "SECRET"', /not rpc_auth\..*\*\.json file/],
    ["has a setting in JSON syntax", '{"encrypt_key": "SECRET"}', /not encrypt_key\./],
    ["has an unquoted key", "encrypt = SECRET", /line 1: expected a double-quoted string/],
    ["misspells a check", CHECK.replace("check", "chek"), /not chek\./],
    ["lacks a brace", CHECK.replace("}", ""), /line 6: expected a key or \}/],
    ["repeats a key in JSON syntax", '{"check": {"ttl": "1s"}, "check": {}}', /duplicate key/],
    ["is in Windows-1252", Buffer.from(CHECK, "latin1"), /line 2 is not UTF-8/],
    ["is too large", "\n".repeat(2 ** 21) + CHECK, /1 MiB/],
  ])("is an error if it %s", (_, text, cause) => {
    const { errors } = load(text);

    expect(errors).toEqual([expect.stringMatching(/^Error decoding '.*a\.hcl': /)]);
    expect(errors[0]).toMatch(cause);
    expect(errors[0]).not.toContain("SECRET");
  });
});
