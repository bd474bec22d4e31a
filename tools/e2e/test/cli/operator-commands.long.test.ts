/** End-to-end tests of `serf validate`, `reload`, `config`, `doctor` and `versions`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, runCommand } from "@x/test-support/agent-process";
import { ourBinary, ourProgram, referenceProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { WebService } from "../../src/fake-web-service.ts";

const ours = ourProgram();
const reference = referenceProgram();
const directory = mkdtempSync(join(tmpdir(), "operating-"));
const path = join(directory, "agent.json");
const group = new AgentGroup();
afterEach(() => group.close());
afterAll(() => rmSync(directory, { recursive: true }));

const node = "ip-10-0-1-185.eu-west-1.compute.internal";
const write = (config: object): void => writeFileSync(path, JSON.stringify(config));

describe("an operator", () => {
  it("validates a change, reloads it, and reads the running configuration", async () => {
    const key = Buffer.alloc(32, 7).toString("base64");
    write({ encrypt_key: key });
    const agent = await group.start(ours, { node, flags: [`-config-file=${path}`] });

    write({ encrypt_key: key, profile: "lann", tgas: {} });
    const invalid = await runCommand(ours, ["validate", `-config-file=${path}`]);
    const rejected = await agent.command(ours, ["reload"]);
    write({ encrypt_key: key, tags: { version: "2" }, rpc_auth: "token" });
    const valid = await runCommand(ours, ["validate", `-config-file=${path}`]);
    const reloaded = await agent.command(ours, ["reload"]);
    const again = await agent.command(ours, ["reload", "-format=json"]);
    const config = await agent.command(ours, ["config", "-format=json"]);

    expect([invalid.exitCode, rejected.exitCode]).toEqual([1, 1]);
    for (const { stdout } of [invalid, rejected])
      expect(stdout).toMatch(/tgas[^]*Unknown profile: lann/);
    expect(valid).toMatchObject({ exitCode: 0, stdout: "The configuration is valid.\n" });
    expect(reloaded).toMatchObject({
      exitCode: 0,
      stdout: "Configuration reloaded. Changed: tags\nNot applied until a restart: rpc_auth\n",
    });
    expect(JSON.parse(again.stdout)).toEqual({
      ok: true,
      changed: [],
      restart: ["rpc_auth"],
      warnings: [],
      errors: [],
    });
    expect(JSON.parse(config.stdout)).toMatchObject({
      node_name: node,
      encrypt_key: "(hidden)",
      tags: { version: "2" },
    });
  });

  it("gets an error when passing a path to serf validate without a flag", async () => {
    expect(await runCommand(ours, ["validate", path])).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("is not a flag") as string,
    });
  });

  it("learns from serf validate that an empty variable turns -encrypt into a value", async () => {
    const key = Buffer.alloc(32, 7).toString("base64");

    const { exitCode, stdout, stderr } = await runCommand(ours, [
      "validate",
      "-role",
      `-encrypt=${key}`,
    ]);

    expect(exitCode).toBe(1);
    expect(stdout).toContain("-encrypt would be ignored: -role has no value");
    expect(stdout + stderr).not.toContain(key);
  });

  it("learns from serf doctor that an agent is alone, and gets a working fix", async () => {
    const agent = await group.start(ours, { node });
    const other = await group.start(ours, { node: "other" });

    const alone = await agent.command(ours, ["doctor"]);
    const remedy = /'serf (join .*)ADDRESS'/.exec(alone.stdout)?.[1] ?? "";
    await runCommand(ours, `${remedy}${other.bind}`.split(" "));

    expect(alone).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^All checks that could run [^]* is alone/) as string,
    });
    expect(await agent.command(ours, ["doctor"])).toMatchObject({
      exitCode: 0,
      stdout: "No problems found among 2 members.\n",
    });
  });

  it("sees Node's warnings as JSON log lines", async () => {
    // The test needs a server that accepts the health check's connection, because Node emits its
    // warning only when the TLS handshake starts.
    const web = await WebService.start("web");
    onTestFinished(() => web.close());
    const check = { http: `https://127.0.0.1:${web.port}/` };
    write({ log_format: "json", services: [{ name: "web", port: 443, check }] });
    const words = ["agent", "-bind=127.0.0.1:0", "-rpc-addr=127.0.0.1:0", `-config-file=${path}`];
    const env = { NODE_TLS_REJECT_UNAUTHORIZED: "0" };
    const agent = new RunningProgram(ours.executable, [...ours.words, ...words], env);
    onTestFinished(async () => void (await agent.kill()));

    await agent.sees("NODE_TLS_REJECT_UNAUTHORIZED");
    await agent.kill("SIGTERM");

    expect(
      agent.output
        .trimEnd()
        .split("\n")
        .map((line): unknown => JSON.parse(line)),
    ).toContainEqual(
      expect.objectContaining({
        level: "WARN",
        message: expect.stringContaining("NODE_TLS_REJECT_UNAUTHORIZED") as string,
      }),
    );
  });
});

describe.skipIf(reference === undefined)("an operator of a mixed cluster", () => {
  const theirs = reference ?? ours;

  it("sees each member's program and version, through either agent", async () => {
    const agent = await group.start(ours, { node, flags: [`-event-handler=query=echo wrong`] });
    const joining = `-join=${agent.bind}`;
    const plain = await group.start(theirs, { node: "plain", flags: [joining] });
    const handler = `-event-handler=query:serf.version=${theirs.executable} version`;
    const withHandler = await group.start(theirs, { node: "telling", flags: [joining, handler] });
    for (const each of [agent, plain])
      await each.lists({ [node]: "alive", plain: "alive", telling: "alive" });
    await withHandler.sees("Received event: member-");
    const [ownVersion, theirVersion] = await Promise.all(
      [ours, theirs].map(
        async (program) => /\d\S+/.exec((await runCommand(program, ["version"])).stdout)?.[0],
      ),
    );

    const json = await plain.command(ours, ["versions", "-format=json"]);
    const text = await agent.command(ours, ["versions"]);

    expect(JSON.parse(json.stdout)).toMatchObject({
      members: [
        { name: node, program: "TypeScript Serf", version: ownVersion },
        { name: "plain", program: "HashiCorp Serf or other", version: null },
        { name: "telling", program: "HashiCorp Serf or other", version: theirVersion },
      ],
    });
    expect(text.stdout).toMatch(ourBinary() ? / bun v\S+ \((AOT|JIT)\)$/m : / node v\S+$/m);
    expect(text.stdout).toMatch(/^plain +\S+ +HashiCorp Serf or other +unknown$/m);
    expect(text.stdout).toMatch(new RegExp(`\\n1  TypeScript Serf ${ownVersion}\\+[\\da-f]{8}\\n`));
  });

  it("gets a hint for commands that HashiCorp Serf lacks, without causing errors in its log", async () => {
    const agent = await group.start(theirs, { node });

    const reload = await agent.command(ours, ["reload"]);
    const config = await agent.command(ours, ["config"]);

    expect(reload).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/HashiCorp Serf[^]*kill -HUP/) as string,
    });
    expect(config).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/HashiCorp Serf[^]*serf info/) as string,
    });
    expect(agent.output).not.toContain("not recognized");
  });
});
