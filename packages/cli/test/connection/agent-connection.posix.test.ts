import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { runCli } from "../../src/main.ts";
import { FakeAgent, member } from "../support/fake-agent.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

const agents: FakeAgent[] = [];
afterEach(async () => {
  await Promise.all(agents.splice(0).map((agent) => agent.close()));
});

async function start(name: string, authKey = ""): Promise<FakeAgent> {
  const agent = await FakeAgent.start(authKey);
  agent.memberList = [member(name)];
  agents.push(agent);
  return agent;
}

describe("the RPC connection (CLI specification §3)", () => {
  it("prefers -rpc-addr to SERF_RPC_ADDR, and treats an empty variable as unset", async () => {
    const one = await start("one");
    const two = await start("two");

    const byEnvironment = await one.serf(["members"]);
    const byFlag = await one.serf(["members", "-rpc-addr", two.address]);
    const unset = await one.serf(["members", `-rpc-addr=${two.address}`], {
      environment: { SERF_RPC_ADDR: "" },
    });

    expect(byEnvironment.stdout).toMatch(/^one /);
    expect(byFlag.stdout).toMatch(/^two /);
    expect(unset.stdout).toMatch(/^two /);
  });

  it("defaults to a script's parent agent, and never sends that agent's token elsewhere", async () => {
    const [own, other] = [await start("own", "token"), await start("other", "token")];
    const self = { SERF_SELF_RPC_ADDR: own.address, SERF_SELF_RPC_AUTH: "token" };

    const plain = await own.serf(["members"], { environment: { ...self, SERF_RPC_ADDR: "" } });
    const named = await other.serf(["members"], { environment: self });

    expect(plain.stdout).toMatch(/^own /);
    expect(named.stdout).toContain("Authentication required");
  });

  it.each([
    ["", "dial tcp: missing address"],
    [
      "127.0.0.1",
      "dial tcp: address 127.0.0.1: missing port in address\nSpecify the address as HOST:PORT, such as 127.0.0.1:7373.",
    ],
  ])("explains why the address %j is invalid", async (address, why) => {
    const terminal = new FakeTerminal();

    const exitCode = await runCli(["members", `-rpc-addr=${address}`], terminal);

    expect([exitCode, terminal.stdout]).toEqual([1, `Error connecting to Serf agent: ${why}\n`]);
  });

  it.each(["HTTP/1.1 400 Bad Request\r\n\r\n", ""])(
    "reports that a server responding with %j is not an agent",
    async (response) => {
      const server = createServer((socket) =>
        socket
          .on("error", () => {})
          .resume()
          .end(response),
      );
      await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
      const { port } = server.address() as AddressInfo;
      const terminal = new FakeTerminal();
      try {
        expect(await runCli(["info", `-rpc-addr=127.0.0.1:${port}`], terminal)).toBe(1);
      } finally {
        await new Promise((resolve) => server.close(resolve));
      }

      expect(terminal.stdout).toMatch(
        /^Error connecting to Serf agent: .*\nThis is not the RPC port of an agent\. .*\n$/,
      );
    },
  );

  it("suggests a fix if no agent is listening", async () => {
    const port = await freePort();
    const terminal = new FakeTerminal();

    expect(await runCli(["info", `-rpc-addr=127.0.0.1:${port}`], terminal)).toBe(1);

    expect(terminal.stdout).toBe(
      `Error connecting to Serf agent: dial tcp 127.0.0.1:${port}: connect: connection ` +
        "refused\n" +
        "No agent is running there. Start one with `serf agent`, or specify another address with " +
        "-rpc-addr or SERF_RPC_ADDR.\n",
    );
    expect(terminal.stderr).toBe("");
  });

  it("reads the token from a flag, file or variable, and both prefers and hides the flag", async () => {
    const agent = await start("one", "secret");
    const directory = mkdtempSync(join(tmpdir(), "cli-auth-"));
    const file = join(directory, "token");
    writeFileSync(file, "secret\n");
    try {
      const terminal = agent.terminal({ environment: { SERF_RPC_AUTH: "wrong" } });
      const byFlag = await runCli(["members", "-rpc-auth=secret"], terminal);
      const byFile = await agent.serf(["members", "-rpc-auth-file", file]);
      const byEnvironment = await agent.serf(["members"], {
        environment: { SERF_RPC_AUTH: "secret" },
      });
      // PowerShell's `>` writes UTF-16 with a byte order mark.
      writeFileSync(file, Buffer.from("\ufeffsecret\r\n", "utf16le"));
      const byUtf16File = await agent.serf(["members", "-rpc-auth-file", file]);

      expect(byUtf16File.exitCode).toBe(0);
      expect([byFlag, terminal.hiddenCount]).toEqual([0, 1]);
      expect([byFile.exitCode, byEnvironment.exitCode]).toEqual([0, 0]);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it("reads SERF_RPC_AUTH_FILE only if there is no other token", async () => {
    const agent = await start("one", "secret");
    const directory = mkdtempSync(join(tmpdir(), "cli-auth-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, "token");
    writeFileSync(file, "secret\n");
    const environment = { SERF_RPC_AUTH_FILE: join(directory, "missing") };

    const results = [
      await agent.serf(["members"], {
        environment: { SERF_RPC_AUTH_FILE: file, SERF_RPC_AUTH: "" },
      }),
      await agent.serf(["members"], { environment: { ...environment, SERF_RPC_AUTH: "secret" } }),
      await agent.serf(["members", "-rpc-auth=secret"], { environment }),
      await agent.serf(["members", "-rpc-auth-file", file], { environment }),
      await agent.serf(["members"], { environment }),
    ];

    expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0, 0, 1]);
    expect(results.at(-1)?.stdout).toMatch(/missing.* \(SERF_RPC_AUTH_FILE\)\n$/);
  });

  it("says that a replaced token needs a restart", async () => {
    const agent = await start("one", "secret");

    const { exitCode, stderr } = await agent.serf(["doctor", "-rpc-auth=new"]);

    expect(stderr).toContain("restart the agent");
    expect(exitCode).toBe(1);
  });

  it("distinguishes a wrong token, a missing token and a missing token file", async () => {
    const agent = await start("one", "secret");

    const wrong = await agent.serf(["members", "-rpc-auth=x"]);
    const missing = await agent.serf(["members"]);
    const noFile = await agent.serf(["members", "-rpc-auth-file=/nonexistent/token"]);

    expect(wrong.stdout).toBe("Error connecting to Serf agent: Invalid authentication token\n");
    expect(missing.stdout).toBe("Error retrieving members: Authentication required\n");
    expect(noFile.stdout).toMatch(/^Error connecting to Serf agent: .*\/nonexistent\/token/);
  });

  it("sends errors, but not results, to standard error with SERF_ERRORS=stderr", async () => {
    const agent = await start("one");
    const environment = { SERF_ERRORS: "stderr" };

    const failed = await agent.serf(["members", "-format=xml"], { environment });
    const fine = await agent.serf(["members"], { environment });

    expect(failed).toEqual({
      exitCode: 1,
      stdout: "",
      stderr: 'Encoding error: Invalid output format "xml"\n',
    });
    expect(fine).toMatchObject({ exitCode: 0, stderr: "" });
    expect(fine.stdout).toMatch(/^one /);
  });
});

describe("the hint about a missing token", () => {
  const hint = "The agent requires an RPC token.";

  it.each([
    "event a",
    "force-leave a",
    "info",
    "join 127.0.0.1",
    "keys -list",
    "leave",
    "members",
    "monitor",
    "query a",
    "reachability",
    "rtt a",
    "rtt a b",
    "tags -set a=b",
  ])("is printed by `%s` only to a terminal", async (line) => {
    const agent = await start("one", "secret");

    expect((await agent.serf(line.split(" "))).stderr).toBe("");
    expect((await agent.serf(line.split(" "), { isErrInteractive: true })).stderr).toContain(hint);
  });

  it("mentions sudo, except for a sidecar, which does not use the default token", async () => {
    const agent = await start("one", "secret");

    expect((await agent.serf(["services"])).stderr).toContain("sudo");
    expect((await agent.serf(["dns"])).stderr).not.toContain("sudo");
  });

  it.each([
    "check -service=web:80",
    "config",
    "deregister a",
    "dns",
    "doctor",
    "drain",
    "heartbeat a",
    "register -service=web:80",
    "reload",
    "services",
    "ui",
    "versions",
  ])("is always printed by `%s`", async (line) => {
    const agent = await start("one", "secret");

    expect((await agent.serf(line.split(" "))).stderr).toContain(hint);
  });
});
