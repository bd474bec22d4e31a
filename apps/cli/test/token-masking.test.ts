import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const TOKEN_FLAGS = ["rpc-auth-file", "services-token-file", "http-read-token-file"];

// The program runs health checks from a separate bundle, which a test of the library cannot show.
it.skipIf(process.platform === "win32")(
  "the program masks every token in checks and handlers, from startup and after a reload",
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "token-masking-"));
    const agents = new AgentGroup();
    onTestFinished(async () => {
      await agents.close();
      rmSync(directory, { recursive: true });
    });
    const path = (name: string): string => join(directory, name);
    const printTokens = `cat ${TOKEN_FLAGS.map((flag) => `'${path(flag)}'`).join(" ")}`;
    const tokenOf = (flag: string, service: string): string => `secret-${service}-${flag}`;
    /** Writes new tokens and a service whose check prints them. Returns the expected output. */
    function configure(name: string): string {
      const services = [{ name, port: 80, check: { script: printTokens, interval: "1h" } }];
      writeFileSync(path("agent.json"), JSON.stringify({ services }));
      for (const flag of TOKEN_FLAGS)
        writeFileSync(path(flag), tokenOf(flag, name), { mode: 0o600 });
      return TOKEN_FLAGS.map((flag) => "*".repeat(tokenOf(flag, name).length)).join("");
    }
    const flags = [
      ...TOKEN_FLAGS.map((flag) => `-${flag}=${path(flag)}`),
      `-config-file=${path("agent.json")}`,
      `-event-handler=query:tokens=${printTokens}`,
      "-http-addr=127.0.0.1:0",
    ];

    // The first check runs before the RPC port opens, so it has no token in its environment.
    const atStartup = configure("web");
    const token = tokenOf("rpc-auth-file", "web");
    const agent = await agents.start(ourProgram(), { node: "web-1", flags, token });
    expect(await agent.sees(/Service web is passing.*\n/)).toContain(atStartup);

    const afterReload = configure("cache");
    await agent.command(ourProgram(), ["reload"]);
    expect(await agent.sees(/Service cache is passing.*\n/)).toContain(afterReload);
    const query = await agent.command(ourProgram(), ["query", "-timeout=30s", "tokens"]);
    expect(query.stdout).toContain(afterReload);

    const afterRejection = configure("db");
    writeFileSync(path("agent.json"), JSON.stringify({ profile: "unknown" }));
    expect((await agent.command(ourProgram(), ["reload"])).exitCode).toBe(1);
    const later = await agent.command(ourProgram(), ["query", "-timeout=30s", "tokens"]);
    expect(later.stdout).toContain(afterRejection);
    expect(agent.output).not.toContain("secret-");
  },
);
