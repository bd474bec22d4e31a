/** Runs the README's agent examples with their documented ports, in a network namespace. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it, type TestContext } from "vitest";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram } from "@x/test-support/programs";
import { root } from "@x/test-support/recipe-cluster";
import type { RunningProgram } from "@x/test-support/running-program";

const readme = readFileSync(join(root, "README.md"), "utf8");
const section = readme.slice(readme.indexOf("### A full node")).split("\n## ")[0] ?? "";
const [agents = "", session = "", discovery = ""] =
  section.match(/(?<=```(?:sh|console)\n)[^]*?(?=```)/g) ?? [];
const leave = /`(\.\/serf leave.*?)`/.exec(section)?.[1] ?? "";

function commandsIn(block: string): string[] {
  return block.replaceAll("\\\n", "").trim().split("\n");
}

/** A user's terminals, in a network that lasts until the end of the test. */
async function openTerminals({ onTestFinished }: TestContext) {
  const network = await NetworkNamespace.open();
  onTestFinished(() => network.close());
  const { executable, words } = ourProgram();
  const serf = [executable, ...words].map((word) => `'${word}'`).join(" ");
  // `exec` lets a signal reach the command instead of the shell.
  const script = (command: string): string => `exec ${command.replace("./serf", serf)}`;
  return {
    async run(command: string): Promise<string> {
      return (await network.shell(script(command))).replaceAll(/ +$/gm, "");
    },
    async start(command: string): Promise<RunningProgram> {
      const program = network.start("sh", "-c", script(command));
      if (command.startsWith("./serf agent")) await program.sees("Log data will now stream in");
      return program;
    },
  };
}

describe.skipIf(!canCreateNamespaces()).concurrent("the README's agents", () => {
  it.for([
    { stop: "SIGINT", status: "left" },
    { stop: "serf leave", status: "left" },
    { stop: "SIGKILL", status: "failed" },
  ] as const)(
    "join, and list a member as $status after $stop",
    async ({ stop, status }, context) => {
      const { expect } = context;
      const terminals = await openTerminals(context);
      const [, ben] = await Promise.all(commandsIn(agents).map((each) => terminals.start(each)));

      let shown = "";
      for (const command of session.match(/(?<=^\$ ).*/gm) ?? [])
        shown += `$ ${command}\n${await terminals.run(command)}`;
      expect(shown).toBe(session);

      if (stop === "serf leave") await terminals.run(leave);
      else ben?.signal(stop);
      await expect
        .poll(() => terminals.run("./serf members"), { interval: 500 })
        .toMatch(new RegExp(`^ben .* ${status}$`, "m"));
    },
  );

  it("resolve the web server through DNS", async (context) => {
    const { expect } = context;
    const terminals = await openTerminals(context);
    const commands = commandsIn(discovery);
    const dig = commands.pop() ?? "";

    for (const command of commands) await terminals.start(command);

    await expect.poll(() => terminals.run(dig)).toBe("1 1 8080 web-1.node.serf.\n");
  });
});
