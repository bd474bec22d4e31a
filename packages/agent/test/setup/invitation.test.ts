import { messageOf } from "@x/support";
import { describe, expect, it } from "vitest";
import { formatInvitation, parseInvitation } from "../../src/setup/invitation.ts";

const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const TOKEN = "correct/horse-battery";
const FIELDS = { retry_join: ["10.0.0.1"], keyring: [KEY], http_read_token: TOKEN };

const changed = (fields: object): string => JSON.stringify({ ...FIELDS, ...fields });

/** Returns an invitation as Python prints it. The label is a Python literal. */
const inPython = (label: string): string =>
  `{'retry_join': ['10.0.0.1'], 'keyring': ['${KEY}'], 'http_read_token': '${TOKEN}', 'label': ${label}}\n`;

function errorOf(text: string): string {
  try {
    parseInvitation(text);
    return "no error";
  } catch (error) {
    return messageOf(error);
  }
}

describe("an invitation", () => {
  it.each([
    {},
    { label: "prod" },
    { label: `${"é".repeat(127)}x` },
    { http_read_token: "0123456789abcdef" },
    { keyring: [KEY, btoa("k".repeat(16)), btoa("k".repeat(24))] },
    {
      retry_join: ["lb-1.example.com", "lb-2/[fd00::2]:7000", "fd00::3", "_serf._tcp.example.com"],
    },
    { retry_join: ["[fe80::1%eth0]:7946", "bücher.example.", "exec:echo $SEED"] },
    { label: "o'hare", http_read_token: "{'0123456789':'abcdef'}" },
    { retry_join: ["file:/etc/serf/seeds", "exec:find-seeds --tag a,b"] },
  ])("round-trips with %j", (fields) => {
    expect(formatInvitation(parseInvitation(changed(fields)))).toBe(`${changed(fields)}\n`);
  });

  it("may have the single quotes in which Ansible passes it on", () => {
    const label = "é, {a: [b]}";

    expect(formatInvitation(parseInvitation(inPython(`'${label}'`)))).toBe(
      `${changed({ label })}\n`,
    );
  });

  it("may span several lines, repeat a seed and have an empty label", () => {
    const fields = { ...FIELDS, retry_join: ["10.0.0.1", "10.0.0.1"], label: "" };

    const invitation = parseInvitation(JSON.stringify(fields, undefined, 2));

    expect(formatInvitation(invitation)).toBe(`${changed({})}\n`);
  });

  it.each([
    [JSON.stringify([KEY]), "must be a JSON object"],
    [KEY, "not valid JSON"],
    [changed({}).repeat(2), "not valid JSON"],
    [changed({ event_handlers: ["true"] }), "unknown field"],
    [changed({ [KEY]: 1 }), "unknown field"],
    [`{"__proto__": {}, ${changed({}).slice(1)}`, "unknown field"],
    [changed({ retry_join: undefined }), "retry_join must be an array"],
    [changed({ retry_join: [] }), "retry_join must be an array"],
    [changed({ retry_join: "10.0.0.1" }), "retry_join must be an array"],
    [changed({ retry_join: ["10.0.0.1", `${KEY},${TOKEN},`] }), "seed 2 of"],
    [changed({ retry_join: [""] }), "seed 1 of"],
    [changed({ retry_join: ["10.0.0.1:0"] }), "the port must not be 0"],
    [changed({ retry_join: ["10.0.01"] }), "four decimal numbers"],
    [changed({ retry_join: ["provider=aws"] }), "use an exec: entry"],
    [changed({ retry_join: ["provider=k8s label_selector=app.io/serf"] }), "use an exec: entry"],
    ...["${seed}", "$SEED:7946", "{{seed}}", "<seed>", "lb-1/%s", "'10.0.0.1'"].map((seed) => [
      changed({ retry_join: [seed] }),
      "unexpanded variable",
    ]),
    // Python prints a value that has a quote or a backslash in one of these ways.
    [inPython(`"o'hare"`), "not valid JSON"],
    [inPython(`'a", "label": "b'`), "not valid JSON"],
    [inPython(String.raw`'o\'hare'`), "not valid JSON"],
    [inPython(String.raw`'a\\b'`), "not valid JSON"],
    [changed({ keyring: [] }), "keyring must be an array"],
    [changed({ keyring: KEY }), "keyring must be an array"],
    [changed({ keyring: [KEY.slice(0, 20)] }), "key size must be"],
    [changed({ keyring: [KEY, TOKEN] }), "key 2"],
    [changed({ http_read_token: undefined }), "at least 16 visible"],
    [changed({ http_read_token: TOKEN.slice(0, 15) }), "at least 16 visible"],
    [changed({ http_read_token: `${TOKEN} ${TOKEN}` }), "at least 16 visible"],
    [changed({ http_read_token: `${TOKEN}\n` }), "at least 16 visible"],
    [changed({ http_read_token: `${TOKEN}é` }), "at least 16 visible"],
    [changed({ label: null }), "label must be a string"],
    [changed({ label: "é".repeat(128) }), "at most 255 bytes"],
  ])("%s is rejected with %j, and without a secret", (text, cause) => {
    const message = errorOf(text);

    expect(message).toContain(cause);
    for (const secret of [KEY, TOKEN]) expect(message).not.toContain(secret.slice(0, 6));
  });

  it("is rejected without a secret wherever it is cut off", () => {
    const text = changed({});

    for (let length = 0; length < text.length; length += 1)
      expect(errorOf(text.slice(0, length))).toMatch(/^(?!.*(?:5K9O|horse)).*not valid JSON/);
  });

  it("is not printed if `serf init` could not read it", () => {
    const seeds = Array.from({ length: 200 }, (_, index) => `seed-${index}.eu-west-1.example.com`);

    expect(() => formatInvitation({ ...parseInvitation(changed({})), seeds })).toThrow(
      "exceeds the limit of 4096 bytes",
    );
  });
});
