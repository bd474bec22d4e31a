/**
 * Traces the agent's event loop during every route and RPC command. One system call on a file is
 * enough for a stalled disk to freeze the agent, and to get it declared failed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { writeCa, writeCertificate } from "@x/test-support/certificates";
import { ourBinary, ourCommand, programOnPath } from "@x/test-support/programs";
import { cleanEnvironment } from "@x/test-support/running-program";
import { describe, expect, it, onTestFinished } from "vitest";
import { RpcSession } from "../../../../packages/agent/src/rpc/client/rpc-session.ts";
import { type CommandName, commands } from "../../../../packages/agent/src/rpc/commands/command.ts";
import { agentRoutes } from "../../../../packages/gateway/src/consul/agent-routes.ts";
import { catalogueRoutes } from "../../../../packages/gateway/src/consul/catalogue-routes.ts";
import { writeRoutes } from "../../../../packages/gateway/src/consul/write-routes.ts";
import { apiRoutes } from "../../../../packages/gateway/src/http/server/http-app.ts";
import { keyOf, routeSamples, rpcSamples, TOKEN } from "./request-samples.ts";

/** Starts an agent that has every kind of file, and traces only its main thread. */
async function startTraced() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "disk-use-")));
  const disk = join(root, "disk");
  mkdirSync(join(disk, "conf.d"), { recursive: true });
  const write = (name: string, content: unknown): string => {
    writeFileSync(
      join(disk, name),
      typeof content === "string" ? content : JSON.stringify(content),
    );
    return join(disk, name);
  };
  const port = async () => `127.0.0.1:${await freePort()}`;
  const [bind, rpc, http, consul] = [await port(), await port(), await port(), await port()];
  write("conf.d/web.hcl", 'service { name = "web", port = 80 }');
  write("conf.d/agent.json", {
    node_name: "web",
    bind,
    rpc_addr: rpc,
    http_addr: http,
    consul_addr: consul,
    rpc_auth_file: write("token", TOKEN),
    services_token_file: write("services-token", "services-token"),
    http_read_token_file: write("read-token", "read-token"),
    keyring_file: write("keyring", [keyOf(1)]),
    tags_file: write("tags", { role: "web" }),
    snapshot_path: join(disk, "snapshot"),
    event_handlers: [join(disk, "handler")],
  });
  write("snapshot.instances.damaged", "{");
  const env = cleanEnvironment({ SSL_CERT_FILE: writeCa(disk, "ca").httpCertFile });
  const words = ["-y", "-o", "trace", "-e", "signal=none", "-e", "trace=%file,%desc", ourCommand()];
  const script = `exec strace "$@" agent -config-dir="$0/conf.d" >"$0/log"`;
  const options = { cwd: root, env, detached: true, stdio: "ignore" } as const;
  write("log", "");
  const tracer = spawn("sh", ["-c", script, disk, ...words], options);
  const exited = once(tracer, "exit");
  onTestFinished(async () => {
    if (tracer.exitCode === null) process.kill(-(tracer.pid ?? NaN), "SIGKILL");
    await exited;
    rmSync(root, { recursive: true, maxRetries: 5 });
  });
  const log = (): string => readFileSync(join(disk, "log"), "utf8");
  await until("the agent has started", () => log().includes("EventMemberJoin"));

  let traced = "";
  /** Returns the calls on the agent's files since the last time. */
  const newCalls = (): string[] => {
    const before = traced.length;
    traced = readFileSync(join(root, "trace"), "latin1");
    const lines = traced.slice(before).split("\n");
    // `-y` appends the path to a descriptor. A path in the data of a read or write does not count.
    const start = /^\w+\((?:AT_FDCWD<.*?>, )?(?:"|\d+<)([^">]*)/;
    return lines.filter((line) => start.exec(line)?.[1]?.startsWith(disk));
  };
  // Startup reads the configuration synchronously, which shows that the trace works.
  expect(newCalls()).toContainEqual(expect.stringContaining("agent.json"));
  return { bind, rpc, http, consul, disk, log, newCalls, write };
}

/** Opens a session that has not sent its handshake yet. */
async function openSession(address: string): Promise<RpcSession> {
  const socket = connect(Number(address.split(":")[1]), "127.0.0.1");
  await once(socket, "connect");
  onTestFinished(() => void socket.destroy());
  return new RpcSession(socket, { writeTimeoutMs: 60_000 });
}

describe.runIf(programOnPath("strace"))("the event loop uses none of the agent's files", () => {
  it("during any RPC command", async () => {
    const { bind, rpc, newCalls } = await startTraced();
    const samples = rpcSamples(bind);
    expect(Object.keys(samples).sort()).toEqual(Object.keys(commands).sort());
    const session = await openSession(rpc);

    for (const name of Object.keys(samples) as CommandName[]) {
      const { error } = await session.call(name, samples[name], {});

      expect.soft(newCalls(), name).toEqual([]);
      if (name !== "respond") expect.soft(error, name).toBe("");
    }
  });

  it("during any route of the HTTP and Consul APIs", async () => {
    const { bind, http, consul, newCalls } = await startTraced();
    const samples = routeSamples(bind);
    const order = [...Object.keys(samples), "other", "post /v1/leave"];
    const routes = [
      ...apiRoutes.map(({ method, path }) => ({ host: http, method, path })),
      { host: http, method: "get", path: "/ui/" },
      ...[...catalogueRoutes, ...agentRoutes, ...writeRoutes].map(({ method, path }) => {
        return { host: consul, method, path };
      }),
    ].map((route) => ({ ...route, key: `${route.method} ${route.path}` }));
    const rank = (key: string): number => order.indexOf(order.includes(key) ? key : "other");
    routes.sort((one, other) => rank(one.key) - rank(other.key));

    for (const { host, key, method, path } of routes) {
      const { name = "web", query = "", body = {}, status } = samples[key] ?? {};
      const response = await fetch(`http://${host}${path.replace("{name}", name)}?${query}`, {
        method: method.toUpperCase(),
        headers: { authorization: `Bearer ${TOKEN}`, "content-type": "application/json" },
        body: method === "get" || method === "delete" ? null : JSON.stringify(body),
      });
      const isEndless = key === "get /v1/events" || key === "get /v1/logs";
      const text = isEndless ? await response.body?.cancel() : await response.text();

      expect.soft(newCalls(), key).toEqual([]);
      const hasRun = status === undefined ? response.ok : response.status === status;
      expect.soft(hasRun, `${key}: ${response.status} ${text}`).toBe(true);
    }
  });

  it("during a reload that adds a script check, an HTTPS check and a certificate", async () => {
    const { disk, http, log, newCalls, rpc, write } = await startTraced();
    const session = await openSession(rpc);
    await session.open(TOKEN, {});
    const services = [
      { name: "job", check: { script: join(disk, "missing") } },
      { name: "site", check: { http: `https://${http}/` } },
    ];
    const { httpCertFile, httpKeyFile } = writeCertificate(disk, "site");
    write("conf.d/more.json", {
      services,
      http_cert_file: httpCertFile,
      http_key_file: httpKeyFile,
    });

    await session.call("reload", null, {});

    await until("the script was looked up", () => log().includes("which does not exist"));
    await until("the HTTPS check has run", () => /site.*critical/.test(log()));
    const calls = newCalls();
    // Bun itself reads the default CA file once, when it creates the process's first TLS context.
    const byRuntime = calls.filter((call) => ourBinary() !== undefined && call.includes("/ca.crt"));
    expect(byRuntime.filter((call) => call.startsWith("open")).length).toBeLessThanOrEqual(1);
    expect(calls).toEqual(byRuntime);
  });
});
