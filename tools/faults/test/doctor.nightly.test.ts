/** `serf doctor` beside real troubles, with agents of ours and of the reference. */
import { execFile, execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { ourProgram, type Program, referenceProgram } from "../../interop/src/programs.ts";

const scenes = fileURLToPath(new URL("../src/doctor-scenes.ts", import.meta.url));
const ours = ourProgram();
const reference = referenceProgram();

/** Why this machine cannot play the scenes, if so. */
function obstacle(): string | undefined {
  try {
    execFileSync("unshare", ["--net", "nft", "list", "ruleset"], { stdio: "ignore" });
    return undefined;
  } catch {
    return "network namespaces need Linux, root, and the programs unshare and nft";
  }
}

const why = obstacle();
if (why !== undefined) console.warn(`SKIPPED: ${why}`);

const wordsOf = ({ executable, words }: Program): string => JSON.stringify([executable, ...words]);

// Under CI the scenes fail instead, since a job that skips its only test would be green.
describe.skipIf(why !== undefined && !process.env["CI"])("serf doctor", () => {
  it.each([
    ["ours", ours],
    ["the reference's", reference],
  ])(
    "finds nothing in a healthy cluster and names each trouble, among agents of %s",
    async (_name, others) => {
      if (others === undefined) return;
      const words = ["--net", process.execPath, "--import=tsx", scenes];

      const { stdout } = await promisify(execFile)("unshare", [
        ...words,
        wordsOf(ours),
        wordsOf(others),
      ]);

      // A scene ends when its trouble is named, so the last line of each tells what was found.
      const found = new Map(
        stdout
          .trim()
          .split("\n")
          .map((line) => JSON.parse(line) as { readonly scene: string; readonly found: string[] })
          .map((result) => [result.scene, result.found]),
      );
      expect(found.get("healthy")).toEqual([]);
      expect(found.get("no UDP from m3")).toContain("not-heard m3");
      expect(found.get("no UDP to m2")).toContain("cannot-reach m2");
      expect(found.get("large packets lost")).toContain("large-packets-lost m3");
      expect(found.get("no UDP at all")).toContain("udp-blocked m3");
      expect(found.get("two of a name")).toContain("duplicate-name m2");
      expect(found.get("another key")).toContain("other-key an agent at 10.77.0.4");
      expect(found.get("an address of Docker's")).toContain("private-address lost");
      expect(found.get("two clusters")).toContain("merged x1, x2");
      expect(found.get("a split")).toContain("split m1");
    },
    600_000,
  );
});
