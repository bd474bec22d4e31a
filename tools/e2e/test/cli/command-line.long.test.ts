/**
 * Differential test of the CLI. Each case runs our CLI and HashiCorp's CLI against both our agent
 * and HashiCorp's agent. All four combinations must produce the same output and exit code.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess, runCommand } from "@x/test-support/agent-process";
import { encryptKey as key, type Line, lines } from "../../src/cli-cases.ts";
import { type OutputForm, normaliseOutput, sortLines } from "../../src/normalise-output.ts";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
/**
 * The test fixture. It has a plaintext cluster with two alive members and one member that has left,
 * and a separate encrypted cluster.
 */
class Cluster {
  readonly #group = new AgentGroup();
  readonly #agents = new Map<string, AgentProcess>();

  async start(program: Program): Promise<void> {
    const flags = ["-profile=local"];
    const handler = ["-event-handler=query:load=cat; echo answer"];
    const foo = await this.#group.start(program, {
      node: "foo",
      flags: [...flags, ...handler, "-tag=role=web", "-tag=dc=east"],
    });
    const join = `-join=${foo.bind}`;
    await this.#group.start(program, { node: "bar", flags: [...flags, join, "-tag=role=db"] });
    const baz = await this.#group.start(program, { node: "baz", flags: [...flags, join] });
    await baz.signalAfterStart("SIGINT");
    await baz.ends();
    await foo.lists({ foo: "alive", bar: "alive", baz: "left" });
    const encrypted = await this.#group.start(program, {
      node: "foo",
      flags: [...flags, `-encrypt=${key}`],
    });
    await this.#group.start(program, {
      node: "bar",
      flags: [...flags, `-encrypt=${key}`, `-join=${encrypted.bind}`],
    });
    await encrypted.lists({ foo: "alive", bar: "alive" });
    this.#agents.set("plain", foo);
    this.#agents.set("encrypted", encrypted);
    await waitForCoordinates(foo);
  }

  agent(which: "plain" | "encrypted"): AgentProcess {
    const agent = this.#agents.get(which);
    if (agent === undefined) throw new Error(`no agent ${which}`);
    return agent;
  }

  close(): Promise<void> {
    return this.#group.close();
  }
}

async function waitForCoordinates(foo: AgentProcess): Promise<void> {
  for (let attempt = 0; attempt < 200; attempt += 1) {
    const { exitCode } = await foo.command(ours, ["rtt", "bar"]);
    if (exitCode === 0) return;
  }
  throw new Error("foo does not learn the coordinate of bar");
}

async function run(cli: Program, line: Line, cluster: Cluster): Promise<OutputForm> {
  const { to = "plain", words } = line;
  const result =
    to === "none" ? await runCommand(cli, words) : await cluster.agent(to).command(cli, words);
  const form = normaliseOutput(result, []);
  const shape = (text: string): string => {
    const chosen = line.only === undefined ? text : line.only(text);
    return line.anyOrder === true ? sortLines(chosen) : chosen;
  };
  // Strip the warning about missing keyring files, which HashiCorp Serf does not print.
  // `key-rotation.long.test.ts` tests that warning.
  const stderr = form.stderr.replace(/^Warning: there is no keyring file on bar, foo\..*\n/, "");
  return { ...form, stdout: shape(form.stdout), stderr };
}

async function runAll(cli: Program, agents: Program, cluster: Cluster): Promise<OutputForm[]> {
  await cluster.start(agents);
  const outputs: OutputForm[] = [];
  for (const line of lines) outputs.push(await run(cli, line, cluster));
  return outputs;
}

describe.skipIf(reference === undefined)("every combination of CLI and agent", () => {
  const outputs = new Map<string, OutputForm[]>();
  const clusters: Cluster[] = [];

  beforeAll(async () => {
    if (reference === undefined) return;
    const pairings: [string, Program, Program][] = [
      ["reference CLI, reference agent", reference, reference],
      ["our CLI, our agent", ours, ours],
      ["our CLI, reference agent", ours, reference],
      ["reference CLI, our agent", reference, ours],
    ];
    await Promise.all(
      pairings.map(async ([name, cli, agents]) => {
        const cluster = new Cluster();
        clusters.push(cluster);
        outputs.set(name, await runAll(cli, agents, cluster));
      }),
    );
  }, 300_000);

  afterAll(() => Promise.all(clusters.map((cluster) => cluster.close())));

  const pairings = ["our CLI, our agent", "our CLI, reference agent", "reference CLI, our agent"];
  describe.each(pairings)("%s", (pairing) => {
    it.each(lines.map((line, index) => [line.words.join(" ").slice(0, 60), index] as const))(
      "serf %s (line %i)",
      (_, index) => {
        const line = lines[index];
        const expected = outputs.get("reference CLI, reference agent")?.[index];
        const actual = outputs.get(pairing)?.[index];
        const isDeviating =
          line?.oursPrints !== undefined &&
          (line.deviates === "agent" ? pairing.endsWith("our agent") : pairing.startsWith("our"));
        if (isDeviating) {
          expect(actual?.stdout).toMatch(line.oursPrints ?? "");
          expect(actual?.exitCode).toBe(expected?.exitCode);
          return;
        }
        expect(actual).toEqual(expected);
      },
    );
  });
});
