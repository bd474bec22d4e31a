/**
 * Faults that the runtime handles, and that versions of Bun have handled differently from Node.
 * Needs Linux and root.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { writeCertificate } from "@x/test-support/certificates";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { outputOf, type RunningProgram } from "@x/test-support/running-program";

const { executable, words } = ourProgram();
let network: NetworkNamespace;
let directory = "";

async function startAgent(config: object): Promise<RunningProgram> {
  const file = join(directory, "agent.json");
  writeFileSync(file, JSON.stringify({ node_name: "a", bind: "127.0.0.1", ...config }));
  const agent = network.start(executable, ...words, "agent", `-config-file=${file}`);
  await agent.sees("Log data will now stream in");
  return agent;
}

/** Returns the output of a command, even if it fails. */
async function serf(...args: readonly string[]): Promise<string> {
  const command = network.start(executable, ...words, ...args);
  await command.ends();
  return command.output;
}

async function startNameServer(address: string): Promise<RunningProgram> {
  const flags = ["--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--bind-interfaces"];
  const zone = ["--local=/#/", "--host-record=db.example.test,127.0.0.1"];
  const server = network.start("dnsmasq", ...flags, ...zone, `--listen-address=${address}`);
  await server.sees("started");
  return server;
}

describe.runIf(canCreateNamespaces() && programOnPath("dnsmasq", "dnsmasq-base"))(
  "an agent",
  () => {
    beforeEach(async () => {
      directory = mkdtempSync(join(tmpdir(), "serf-runtime-"));
      network = await NetworkNamespace.open();
    });
    afterEach(async () => {
      await network.close();
      rmSync(directory, { recursive: true });
    });

    it("distinguishes an unreachable host from a refused connection", async () => {
      await network.shell(`ip link add near type veth peer name far
      ip address add 192.0.2.1/24 dev near; ip link set near up; ip link set far up`);
      await startAgent({ bind: "192.0.2.1" });

      expect(await serf("join", "192.0.2.2")).toContain("no route to host");
      expect(await serf("join", "192.0.2.1:1")).toContain("connection refused");
    });

    it("accepts a certificate without digitalSignature, or explains why it cannot", async () => {
      const files = writeCertificate(directory, "web", 2, { forbidsSigning: true });
      const server = `const [cert, key] = process.argv.slice(1).map((path) => fs.readFileSync(path));
        https.createServer({ cert, key }, (_, response) => response.end())
          .listen(8443, "127.0.0.1", () => console.log("listening"));`;
      await network
        .start(process.execPath, "--eval", server, files.httpCertFile, files.httpKeyFile)
        .sees("listening");
      const check = { http: "https://:8443/", tls_skip_verify: true, timeout: "30s" };

      const agent = await startAgent({ services: [{ name: "web", port: 8443, check }] });

      await agent.sees(
        executable === process.execPath
          ? "Service web is passing"
          : /Service web is critical.*digitalSignature.*Reissue.*or use a script check/,
      );
    });

    it("passes a check by host name while the first of two name servers is silent", async () => {
      const resolverFile = join(directory, "resolv.conf");
      writeFileSync(resolverFile, "nameserver 127.0.0.2\nnameserver 127.0.0.3\n");
      await network.run("mount", "--bind", resolverFile, "/etc/resolv.conf");
      (await startNameServer("127.0.0.2")).signal("SIGSTOP");
      await startNameServer("127.0.0.3");

      await startAgent({
        services: [{ name: "db", port: 7373, check: { tcp: "db.example.test:7373" } }],
      });

      await expect
        .poll(() => serf("services", "db"), { timeout: 20_000, interval: 500 })
        .toContain("passing");
    });

    it("keeps healthy services passing while it has no descriptors for their checks", async () => {
      const files = writeCertificate(directory, "web");
      const server = `const [cert, key] = process.argv.slice(1).map((path) => fs.readFileSync(path));
        http2.createServer((_, response) => {
          response.addTrailers({ "grpc-status": "0" });
          response.end(Buffer.of(0, 0, 0, 0, 2, 8, 1));
        }).listen(8081, "127.0.0.1");
        http.createServer((_, response) => response.end()).listen(8080, "127.0.0.1");
        https.createServer({ cert, key }, (_, response) => response.end())
          .listen(8443, "127.0.0.1", () => console.log("listening"));`;
      await network
        .start(process.execPath, "--eval", server, files.httpCertFile, files.httpKeyFile)
        .sees("listening");
      const services = [
        { tcp: "127.0.0.1:8080" },
        { http: "http://localhost:8080/" },
        { http: "https://127.0.0.1:8443/", tls_skip_verify: true },
        { grpc: "127.0.0.1:8081" },
        { args: ["/bin/true"] },
      ].map((check, at) => ({
        name: `service-${at}`,
        check: { ...check, interval: "200ms", timeout: "30s", fall: 1 },
      }));
      const address = `unix:${join(directory, "rpc")}`;
      const agent = await startAgent({ rpc_addr: address, services });
      await using client = await connectRpc({ address });
      const expectAll = (expected: object): Promise<void> =>
        expect
          .poll(async () => (await client.services.list()).instances, { timeout: 20_000 })
          .toMatchObject(services.map(() => expected));
      await expectAll({ state: "passing" });

      await outputOf("prlimit", [`--pid=${agent.pid}`, "--nofile=3:"]);

      const output = expect.stringMatching(/EMFILE|too many open files/i) as string;
      await expectAll({ state: "passing", checks: [{ state: "passing", output }] });
    });

    it("does not spin while it has no descriptors to accept connections with", async () => {
      const path = join(directory, "rpc");
      const agent = await startAgent({ rpc_addr: `unix:${path}` });
      await outputOf("prlimit", [`--pid=${agent.pid}`, "--nofile=64"]);

      const sockets = Array.from({ length: 400 }, () => connect(path).on("error", () => {}));
      onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
      await agent.sees("Accepted client");

      // Unlike CPU time, the scheduler state does not depend on how busy the machine is.
      let sleepingCount = 0;
      await until(
        "the agent sleeps in ten consecutive samples",
        () => {
          const isSleeping = readFileSync(`/proc/${agent.pid}/stat`, "utf8").includes(") S ");
          sleepingCount = isSleeping ? sleepingCount + 1 : 0;
          return sleepingCount === 10;
        },
        20_000,
      );
    });
  },
);
