/** End-to-end tests of HTTP tokens, TLS and credential reloads, in the agent and in `serf ui`. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { writeCertificate } from "@x/test-support/certificates";
import { AgentGroup, runCommand } from "@x/test-support/agent-process";
import { ourProgram, programOnPath, referenceProgram } from "@x/test-support/programs";
import { curl, RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const reference = referenceProgram();
const encrypt = "-encrypt=T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";
const directory = mkdtempSync(join(tmpdir(), "serf-access-"));
const group = new AgentGroup();
const commands: RunningProgram[] = [];

afterEach(async () => {
  await Promise.all(commands.splice(0).map((command) => command.kill()));
  await group.close();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** A process with an HTTP server. */
interface Gateway {
  readonly program: RunningProgram;
  readonly base: string;
}

async function startUi(...flags: readonly string[]): Promise<Gateway> {
  const program = RunningProgram.serf(ours, ["ui", "-http-addr=[::1]:0", ...flags]);
  commands.push(program);
  return { program, base: await program.sees(/(https?:\S+)ui\//) };
}

async function startAgent(
  ...flags: readonly string[]
): Promise<Gateway & { readonly rpc: string }> {
  const address = `-http-addr=127.0.0.1:${await freePort()}`;
  const program = await group.start(ours, { node: "own", flags: [encrypt, address, ...flags] });
  return { program, base: await program.sees(/https?:\/\/[\d.:]+\//), rpc: program.rpc };
}

async function statusOf(url: string, token: string, ...words: string[]): Promise<number> {
  return (await curl(url, "-H", `Authorization: Bearer ${token}`, ...words)).status;
}

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

describe.skipIf(reference === undefined || programOnPath("curl") === undefined)("HTTP", () => {
  const withToken = `-config-file=${file("token.json", '{"rpc_auth": "all"}')}`;

  it("restricts the read token, both in our agent and in a sidecar for HashiCorp Serf", async () => {
    const theirs = await group.start(reference ?? ours, { node: "b", flags: [encrypt, withToken] });
    const read = "-http-read-token=only-reads";
    const gateways = [
      await startAgent(withToken, read),
      await startUi(`-rpc-addr=${theirs.rpc}`, "-rpc-auth=all", read),
    ];

    for (const { program, base } of gateways) {
      const statuses = await Promise.all([
        statusOf(`${base}metrics`, "only-reads"),
        statusOf(`${base}v1/prometheus-targets`, "only-reads"),
        statusOf(`${base}v1/keys`, "only-reads"),
        statusOf(`${base}v1/logs`, "only-reads"),
        statusOf(`${base}v1/leave`, "only-reads", "-XPOST"),
        statusOf(`${base}v1/keys`, "all"),
        statusOf(`${base}metrics`, "guess"),
      ]);

      expect(statuses).toEqual([200, 200, 403, 403, 403, 200, 401]);
      await program.sees(/Rejected an invalid token from (?:127\.0\.0\.1|::1)/);
      expect(readFileSync(`/proc/${program.pid}/cmdline`, "utf8")).not.toContain("only-reads");
    }
  });

  it("reloads the certificate and token, and keeps them if a later reload fails", async () => {
    const [first, second] = [
      writeCertificate(directory, "first"),
      writeCertificate(directory, "second"),
    ];
    const used = writeCertificate(directory, "used");
    const install = (cert: typeof first, key: typeof first, token: string): void => {
      copyFileSync(cert.httpCertFile, used.httpCertFile);
      copyFileSync(key.httpKeyFile, used.httpKeyFile);
      file("read-token", `${token}\r\n`);
    };
    install(first, first, "one");
    const settings = {
      http_cert_file: used.httpCertFile,
      http_key_file: used.httpKeyFile,
      http_read_token_file: join(directory, "read-token"),
    };
    const config = `-config-file=${file("https.json", JSON.stringify(settings))}`;
    const flags = Object.entries(settings).map(
      ([key, path]) => `-${key.replaceAll("_", "-")}=${path}`,
    );
    const agent = await startAgent(withToken, config);
    const gateways = [agent, await startUi(`-rpc-addr=${agent.rpc}`, "-rpc-auth=all", ...flags)];
    const statuses = (trusted: typeof first, token: string): Promise<unknown[]> =>
      Promise.all(
        gateways.map(({ base }) =>
          statusOf(`${base}metrics`, token, "--cacert", trusted.httpCertFile).catch(String),
        ),
      );
    expect(await statuses(first, "one")).toEqual([200, 200]);

    install(second, second, "two");
    for (const { program } of gateways) program.signal("SIGHUP");

    await expect.poll(() => statuses(second, "two"), { timeout: 45_000 }).toEqual([200, 200]);
    expect(await statuses(second, "one")).toEqual([401, 401]);

    install(first, second, "three");
    for (const { program } of gateways) program.signal("SIGHUP");

    for (const { program } of gateways) await program.sees("does not match the first certificate");
    expect(await statuses(second, "two")).toEqual([200, 200]);
    const start = await runCommand(ours, [
      "ui",
      `-rpc-addr=${agent.rpc}`,
      "-rpc-auth=all",
      ...flags,
    ]);
    expect([start.exitCode, start.stdout]).toEqual([1, expect.stringContaining("does not match")]);
  });

  it("rejects unauthenticated keyring requests if RPC is disabled or uses a Unix socket", async () => {
    const socket = `-rpc-addr=unix:${join(directory, "rpc.sock")}`;
    const off = `-config-file=${file("off.json", '{"disable_rpc": true}')}`;
    const gateways = [await startAgent(socket), await startUi(socket), await startAgent(off)];

    for (const { program, base } of gateways) {
      const { status, body } = await curl(`${base}v1/keys`);

      expect([status, body]).toEqual([403, expect.stringContaining("Set rpc_auth_file")]);
      expect((await curl(`${base}v1/members`)).status).toBe(200);
      await program.sees("even though RPC is restricted. Set rpc_auth_file");
    }
  });
});
