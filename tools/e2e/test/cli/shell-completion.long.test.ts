/** Presses Tab in interactive shells, and checks the arguments that the completed line passes. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ourProgram, programOnPath } from "@x/test-support/programs";

const ours = ourProgram();
const home = mkdtempSync(join(tmpdir(), "shell-completion-"));
afterAll(() => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

const recorded = join(home, ".arguments");
const FAKE_SERF = `#!/bin/sh
[ "$*" = "completion members" ] && exec echo web-1
IFS='|'; printf '%s\\n' "$*" > '${recorded}'
`;

function serf(...words: string[]): string {
  const { stdout, stderr } = spawnSync(ours.executable, [...ours.words, ...words], {
    encoding: "utf8",
  });
  return stdout + stderr;
}

/** For each command, the flags whose help shows a path as their value. */
const pathFlags = new Map<string, string[]>();

beforeAll(() => {
  // Without `generated_completions`, fish starts a background job that parses every man page.
  const caches = [".local/share", ".cache"].map((base) => `${base}/fish/generated_completions`);
  for (const name of [".bin", "conf.d", "my dir", ...caches])
    mkdirSync(join(home, name), { recursive: true });
  for (const name of ["web.json", "my dir/a file"]) writeFileSync(join(home, name), "");
  writeFileSync(join(home, ".bin/serf"), FAKE_SERF, { mode: 0o755 });
  for (const command of serf("-h").match(/(?<=^ {4})[a-z-]+/gm) ?? []) {
    const flags = serf(command, "-h").match(/-[a-z-]+(?==<path>)/g);
    if (flags !== null) pathFlags.set(command, flags);
  }
});

describe.each([
  ["bash", "--norc"],
  ["zsh", "--no-rcs"],
  ["fish", "--private"],
])("%s", (shell, option) => {
  const isInstalled = programOnPath("tmux") !== undefined && programOnPath(shell) !== undefined;

  function tmux(...words: string[]): string {
    return execFileSync("tmux", ["-S", join(home, `.${shell}.socket`), ...words], {
      cwd: home,
      encoding: "utf8",
      env: { HOME: home, PATH: `${home}/.bin${delimiter}${process.env["PATH"] ?? ""}` },
    });
  }

  /** Types a command line, and returns the arguments that `serf` receives, separated by `|`. */
  async function enter(line: string): Promise<string> {
    writeFileSync(recorded, "");
    tmux("send-keys", "-l", `${line}\r`);
    await until(`${shell} runs ${line}`, () => readFileSync(recorded, "utf8").endsWith("\n"));
    return readFileSync(recorded, "utf8").trimEnd();
  }

  describe.runIf(isInstalled)("Tab", () => {
    beforeAll(async () => {
      writeFileSync(join(home, `.${shell}`), serf("completion", shell));
      tmux("new-session", "-d", "-x", "200", shell, option);
      await enter(`source ./.${shell}; serf`);
    });
    afterAll(() => void tmux("kill-server"));

    it.each([
      ["-flag=value", "=", "="],
      ["-flag value", " ", "|"],
    ])("completes every flag that takes a path, as %s", async (_, typed, received) => {
      expect(pathFlags.get("agent")).toContain("-config-file");
      for (const [command, flags] of pathFlags) {
        const line = flags.map((flag) => `${flag}${typed}my\ta\t`).join("");
        const expected = flags.map((flag) => `${flag}${received}my dir/a file`).join("|");

        expect(await enter(`serf ${command} ${line}`)).toBe(`${command}|${expected}`);
      }
    });

    // The `@` shows where the cursor is after the completion.
    it.each([
      ["agent -config-dir=con\t@", "agent|-config-dir=conf.d/@"],
      ["agent --config-dir=con\t@", "agent|--config-dir=conf.d/@"],
      [
        "agent -config-dir=con\ta -config-dir con\tb",
        "agent|-config-dir=conf.d/a|-config-dir|conf.d/b",
      ],
      ["agent -config-file ~/we\t@", "agent|-config-file|HOME/web.json|@"],
      ["agent -config-file=~/we\t@", "agent|-config-file=~/web.json|@"],
      ["agent -config-file $HOME/we\t@", "agent|-config-file|HOME/web.json|@"],
      ["agent -config-file=$HOME/we\t@", "agent|-config-file=HOME/web.json|@"],
      ["agent -event-handler=./we\t@", "agent|-event-handler=./web.json|@"],
      ["agent -event-handler user:deploy=./we\t@", "agent|-event-handler|user:deploy=./web.json|@"],
      ["agent -event-handler=user=./we\t@", "agent|-event-handler=user=./web.json|@"],
      ["agent -retry-join=file:we\t@", "agent|-retry-join=file:web.json|@"],
      ["render -template=we\t@", "render|-template=web.json|@"],
      ["render -template=in:con\t@", "render|-template=in:conf.d/@"],
      ["render -template in:con\t@", "render|-template|in:conf.d/@"],
      ["register we\tmy\t@", "register|web.json|my dir/@"],
      ["register 'my dir'/a\t@", "register|my dir/a file|@"],
      ["register ~/my\ta\t@", "register|HOME/my dir/a file|@"],
      ["register we\t-rpc-auth-file=we\t@", "register|web.json|-rpc-auth-file=web.json|@"],
    ])("completes the path in %j", async (line, expected) => {
      expect(await enter(`serf ${line}`)).toBe(expected.replace("HOME", home));
    });

    it.each([
      ["memb\t-det\t@", "members|-detailed|@"],
      ["members -status=al\t-format j\t@", "members|-status=alive|-format|json|@"],
      ["query -node=we\t-node we\t@", "query|-node=web-1|-node|web-1|@"],
      ["force-leave -prune we\t@", "force-leave|-prune|web-1|@"],
      ["web.j\t@", "web.j@"],
      ["members -format=web.j\t@", "members|-format=web.j@"],
      ["rtt web.j\t@", "rtt|web.j@"],
    ])("offers no files in %j", async (line, expected) => {
      expect(await enter(`serf ${line}`)).toBe(expected);
    });

    it("prints no error for a flag whose placeholder contains colons and brackets", async () => {
      expect(await enter("serf agent -service=zz\t@")).toBe("agent|-service=zz@");
      expect(tmux("capture-pane", "-p")).not.toMatch(/bad pattern|\(eval\)|_arguments/);
    });
  });
});
