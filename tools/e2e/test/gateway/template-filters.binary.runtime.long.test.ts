/** The binary lacks parts of Bun, so this test compares each template filter with Node's result. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Liquid } from "liquidjs";
import { expect, it, onTestFinished } from "vitest";
import { AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program } from "@x/test-support/programs";

const script = join(import.meta.dirname, "../../../../apps/cli/bin/serf.js");
const onNode: Program = { name: "ours", executable: process.execPath, words: [script] };

const TEXT = '" <b>Größe</b> der 東京\u{1f600} Welt "';
const DATE = '"2020-03-01T12:00:00Z"';
/** Each row is an input, the arguments, and the filters that get them. */
const CALLS: readonly (readonly [input: string, args: string, filters: string])[] = [
  [TEXT, "", "escape xml_escape escape_once newline_to_br strip_html url_encode cgi_escape"],
  [TEXT, "", "uri_escape slugify lstrip rstrip strip strip_newlines squish downcase upcase size"],
  [TEXT, "", "capitalize normalize_whitespace number_of_words base64_encode sha256"],
  [TEXT, "", "raw json jsonify inspect shell word"],
  [TEXT, '"latin"', "slugify"],
  [TEXT, '"cjk"', "number_of_words"],
  [TEXT, '"e"', "append prepend remove remove_first remove_last split hmac_sha256 default"],
  [TEXT, '"e", "a"', "replace replace_first replace_last"],
  [TEXT, "3", "truncate truncatewords slice"],
  ['"a%2Db"', "", "url_decode"],
  ['"YWJj"', "", "base64_decode"],
  ['"::1"', "80", "host_port"],
  ["-7.5", "", "abs ceil floor round to_integer"],
  ["7", "2", "at_least at_most divided_by minus plus modulo times"],
  ["words", "", "join first last reverse sort sort_natural sum compact uniq pop shift"],
  ["words", "", "array_to_sentence_string"],
  ["words", "words", "concat push unshift"],
  ["members", "1", "sample"],
  ["members", '"name"', "map group_by"],
  ["members", '"name", "a"', "where reject has find find_index"],
  [
    "members",
    '"m", "m.port > 0"',
    "where_exp reject_exp group_by_exp has_exp find_exp find_index_exp",
  ],
  [DATE, '"%A %B %-d %H:%M %z", "Asia/Tokyo"', "date"],
  [DATE, "", "date date_to_xmlschema date_to_rfc822 date_to_string date_to_long_string"],
];

const uses = CALLS.flatMap(([input, args, filters]) =>
  filters.split(" ").map((filter) => ({
    filter,
    line: `${filter} {{ ${input} | ${filter}${args && ": "}${args} | json }}`,
  })),
);

it("covers every filter of Liquid", () => {
  const covered = new Set(uses.map(({ filter }) => filter));

  expect(Object.keys(new Liquid().filters).filter((name) => !covered.has(name))).toEqual([]);
});

it.for(["C", "de_DE.UTF-8", "ja_JP.UTF-8"])("formats a local date with LANG=%s", async (locale) => {
  const [binary] = await render(`{{ ${DATE} | date: "%c" }}`, [ourProgram()], locale);

  expect(binary).toContain("2020");
});

it("gives every filter the same result as on Node", async () => {
  const lines = ['{% assign words = "b,Ä,2,a,b" | split: "," %}', ...uses.map(({ line }) => line)];

  const [binary, node] = await render(lines.join("\n"), [ourProgram(), onNode], "C");

  expect(binary?.split("\n").length).toBeGreaterThan(uses.length);
  expect(binary).toBe(node);
});

/** Returns each program's output for a template. */
async function render(
  template: string,
  programs: readonly Program[],
  locale: string,
): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), "serf-filters-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "in"), template);
  const agent = await AgentProcess.start(ourProgram(), { node: "a" });
  onTestFinished(async () => void (await agent.kill()));
  const args = ["render", "-dry", `-template=${directory}/in:${directory}/out`];
  const env = { LANG: locale, LC_ALL: locale };
  const results = await Promise.all(programs.map((each) => agent.command(each, args, { env })));
  expect(results.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  return results.map(({ stdout }) => stdout);
}
