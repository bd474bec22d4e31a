/** Checks that the last line of output after a common mistake tells the user how to fix it. */
import { execFile } from "node:child_process";
import { createServer, type Server } from "node:net";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ourProgram } from "@x/test-support/programs";

describe("the last line after a mistake", () => {
  const directory = mkdtempSync(join(tmpdir(), "mistakes-"));
  let taken = 0;
  let free = 0;
  let other: Server;

  beforeAll(async () => {
    [taken, free] = [await freePort(), await freePort()];
    other = createServer();
    await new Promise<void>((resolve) => other.listen(taken, "127.0.0.1", resolve));
    writeFileSync(join(directory, "typo.json"), '{"node_nme": "one"}');
  });
  afterAll(() => {
    other.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Returns a command's last line, with stdout and stderr interleaved as on a terminal. */
  const lastLine = (words: readonly string[]): Promise<string> => {
    const { executable, words: first } = ourProgram();
    return new Promise((resolve) => {
      execFile(
        "/bin/sh",
        ["-c", '"$@" 2>&1', "sh", executable, ...first, ...words],
        { cwd: directory },
        (_, text) => resolve(text.trimEnd().split("\n").at(-1) ?? ""),
      );
    });
  };

  it.each([
    ["agnet", 'There is no command "agnet". Did you mean "agent"?'],
    ["members -statu=alive", 'There is no flag "-statu". Did you mean "-status"?'],
    ["agent -nod=one", 'There is no flag "-nod". Did you mean "-node"?'],
    ["agent -config-file=typo.json", `* '' has invalid keys: node_nme. Did you mean "node_name"?`],
  ])("suggests the correct spelling: %s", async (words, advice) => {
    expect(await lastLine(words.split(" "))).toBe(advice);
  });

  it.each(["-bind", "-rpc-addr"])("suggests a fix if the port of %s is in use", async (flag) => {
    const others = flag === "-bind" ? "-rpc-addr" : "-bind";
    const words = ["agent", `${flag}=127.0.0.1:${taken}`, `${others}=127.0.0.1:${free}`];

    expect(await lastLine(words)).toMatch(
      /address already in use .* choose different ports, for example -bind=\S+ -rpc-addr=\S+$/,
    );
  });
});
