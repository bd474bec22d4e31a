/**
 * Runs the rolling deployment recipe on three servers behind the nginx recipe, under constant load.
 * Each test continues from the state that the previous one leaves.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until, waitTimeoutMs } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import {
  adapted,
  recipeEnvironment,
  type RecipeMember,
  recipes,
  ServerGroup,
  startCluster,
} from "@x/test-support/recipe-cluster";
import { RunningProgram } from "@x/test-support/running-program";
import { DistantClient } from "../../src/distant-client.ts";

const ours = ourProgram();
const nginx = programOnPath("nginx", "nginx");
const canRun = nginx !== undefined && ["jq", "flock"].every((name) => programOnPath(name));

const NAMES = ["web-1", "web-2", "web-3"];
/** A version must stay text, even if it looks like a flag or like shell code. */
const GOOD = '-v2 "$(id)"';
const DEPLOYMENT_TIMEOUT_MS = 6 * waitTimeoutMs;
/**
 * The application fails its requests while this script runs, and the log shows each overlap.
 * The commands in the file `hook` run once, at the end of the next installation.
 */
const INSTALL = `#!/bin/sh
echo broken > version
printf '%s\\n' "$SERF_SELF_NAME $1, $("$SERF" services web | grep -c draining) drained" >> ../installed
printf '%s' "$1" > version
[ ! -e hook ] || { mv hook hook.used; . ./hook.used; }`;

/** Status 429 makes the health check warn. */
function statusOf(version: string): number {
  return version.startsWith("broken") ? 500 : version === "overloaded" ? 429 : 200;
}

describe.skipIf(!canRun)("a rolling deployment", { timeout: 2 * DEPLOYMENT_TIMEOUT_MS }, () => {
  const group = new AgentGroup();
  const servers = new ServerGroup();
  const applications: Server[] = [];
  let directory: string;
  let client: DistantClient;
  let balancer: AgentProcess;
  let webAgents: AgentProcess[];

  /** Starts an application, and returns the settings of its agent. */
  async function prepareServer(node: string): Promise<RecipeMember> {
    const home = join(directory, node);
    cpSync(join(recipes, "rolling-deployment"), home, { recursive: true });
    writeFileSync(join(home, "install.sh"), INSTALL, { mode: 0o755 });
    writeFileSync(join(home, "version"), "v1");
    writeFileSync(join(home, "environment"), "");
    const port = await freePort();
    // nginx retries a refused connection elsewhere, but passes status 500 on to the client.
    const application = createServer((_, response) => {
      const version = readFileSync(join(home, "version"), "utf8");
      response.writeHead(statusOf(version)).end(`${node} ${version}`);
    });
    applications.push(application.listen(port, "127.0.0.1"));
    const check = { http: "/", interval: "200ms", timeout: "10s" };
    const config = {
      services: [{ name: "web", port, check }],
      tags_file: join(home, "serf.tags"),
      event_handlers: [
        `query:deploy,query:deploy-status=cd ${home} && . ./environment && ./on-deploy.sh`,
      ],
    };
    writeFileSync(join(home, "web.json"), JSON.stringify(config));
    const env = { DRAIN_WAIT: "3s", CHECK_SECONDS: "2", HEALTHY_WAIT: "3s" };
    return { node, flags: [`-config-file=${home}/web.json`], env };
  }

  async function startNginx(): Promise<void> {
    const proxyPort = await freePort();
    // nginx closes idle connections at a reload, as its recipe says.
    client = await DistantClient.open("127.0.0.1", proxyPort, { keepAlive: false });
    mkdirSync(join(directory, "conf.d"));
    const listen = { "listen 8080": `listen 127.0.0.1:${proxyPort}` };
    adapted("nginx/web.conf", listen, join(directory, "conf.d/web.conf"));
    const config = join(directory, "nginx.conf");
    const log = `pid ${directory}/nginx.pid; error_log ${directory}/nginx.log;`;
    writeFileSync(config, `${log} events {} http { access_log off; include conf.d/*.conf; }`);
    const template = `-template=${recipes}/nginx/upstream.conf.liquid:${directory}/conf.d/upstream.conf`;
    await balancer.command(ours, ["render", "-once", template]);
    const proxy = servers.start(nginx ?? "", ["-e", "stderr", "-c", config, "-g", "daemon off;"]);
    await until("nginx responds", async () => /^[25]/.test(await request()));
    const reload = `${template}:kill -HUP ${proxy.pid}`;
    const words = ["render", `-rpc-addr=${balancer.rpc}`, "-wait=100ms:500ms", reload];
    servers.start(ours.executable, [...ours.words, ...words]);
  }

  const request = (): Promise<string> => client.post();

  /** Waits until nginx sends requests to exactly these servers, which all run the version. */
  async function expectServing(names: readonly string[], version: string): Promise<void> {
    await vi.waitFor(async () => {
      const responses = new Set(await Promise.all(Array.from({ length: 12 }, request)));
      expect(responses).toEqual(new Set(names.map((name) => `200 ${name} ${version}`)));
    }, waitTimeoutMs);
  }

  function startScript(version: string, env: Record<string, string> = {}): RunningProgram {
    const all = { ...recipeEnvironment(ours, balancer.rpcPort), ...env };
    return new RunningProgram(`${recipes}/rolling-deployment/deploy.sh`, [version], all);
  }

  async function onFirstServer(...words: string[]): Promise<void> {
    await webAgents[0]?.command(ours, words);
  }

  async function expectFirstServerTags(tags: Record<string, string>): Promise<void> {
    const saved = await webAgents[0]?.command(ours, ["info", "-format=json"]);
    expect(JSON.parse(saved?.stdout ?? "")).toMatchObject({ tags });
  }

  /** Runs `deploy.sh`, expects that no request fails meanwhile, and returns what the script did. */
  async function deploy(
    version: string,
    meanwhile?: (script: RunningProgram) => Promise<void>,
  ): Promise<Record<string, unknown>> {
    const log = join(directory, "installed");
    writeFileSync(log, "");
    const script = startScript(version);
    const failures = await client.failuresDuring(20, async () => {
      try {
        await meanwhile?.(script);
        await script.ends(DEPLOYMENT_TIMEOUT_MS);
      } finally {
        await script.kill();
      }
    });
    expect(failures).toEqual([]);
    const installed = readFileSync(log, "utf8").split("\n").slice(0, -1);
    return { code: script.exitCode, output: script.output, installed };
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "rolling-deployment-"));
    const members = [{ node: "lb", flags: [] }, ...(await Promise.all(NAMES.map(prepareServer)))];
    const agents = await startCluster(group, [ours], members);
    [balancer, ...webAgents] = agents as [AgentProcess, ...AgentProcess[]];
    // The handlers must ignore an inherited address of another agent.
    for (const name of NAMES)
      writeFileSync(join(directory, name, "environment"), `export SERF_RPC_ADDR=${balancer.rpc}\n`);
    await startNginx();
    await expectServing(NAMES, "v1");
  });

  afterAll(async () => {
    client[Symbol.dispose]();
    servers.close();
    await group.close();
    for (const application of applications) application.close();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });

  it("installs a good version on one server at a time", async () => {
    expect(await deploy(GOOD)).toMatchObject({
      code: 0,
      installed: NAMES.map((name) => `${name} ${GOOD}, 1 drained`),
    });
    await expectServing(NAMES, GOOD);
  });

  it("stops a broken version at the first server, which stays drained", async () => {
    expect(await deploy("broken")).toMatchObject({
      code: 1,
      output: expect.stringMatching(/web-1: failed[^]*500/) as string,
      installed: ["web-1 broken, 1 drained"],
    });
    await expectServing(["web-2", "web-3"], GOOD);
  });

  it("does not end an operator's drain of that server", async () => {
    await onFirstServer("drain", "-service=web", "-reason=disk-failing", "-wait=0s");

    expect(await deploy(GOOD)).toMatchObject({
      code: 1,
      output: expect.stringContaining("web is drained: disk-failing") as string,
      installed: [],
    });
    await expectFirstServerTags({ "serf.drain.web": "disk-failing" });
  });

  it("does not install after an operator has replaced its drain during the wait", async () => {
    await onFirstServer("drain", "-service=web", "-wait=0s");
    const home = join(directory, "web-1");
    const wrapper = `#!/bin/sh -e
"$WRAPPED" "$@"
case $* in *-reason=deployment*) "$WRAPPED" drain -service=web -reason=incident -wait=0s ;; esac`;
    writeFileSync(join(home, "wrapper"), wrapper, { mode: 0o755 });
    writeFileSync(join(home, "environment"), 'export WRAPPED="$SERF" SERF=./wrapper');

    const result = await deploy(GOOD);
    writeFileSync(join(home, "environment"), "");

    expect(result).toMatchObject({ code: 1, installed: [] });
    await expectFirstServerTags({ "serf.drain.web": "incident" });
  });

  it("does not end a drain that an operator places during the installation", async () => {
    // The serf-drain@ unit leaves this drain, which must not block the installation.
    await onFirstServer("drain", "-service=web", "-reason=systemd", "-wait=0s");
    const hook = '"$SERF" drain -service=web -reason=fan-failing -wait=0s';
    writeFileSync(join(directory, "web-1/hook"), hook);

    expect(await deploy(GOOD)).toMatchObject({ code: 1, installed: [`web-1 ${GOOD}, 1 drained`] });
    await expectFirstServerTags({ "serf.drain.web": "fan-failing" });
    await onFirstServer("drain", "-service=web", "-wait=0s");
  });

  it("repairs that server in a rollback, although it still has the old version's tag", async () => {
    expect(await deploy(GOOD)).toMatchObject({ code: 0, installed: [`web-1 ${GOOD}, 1 drained`] });
    await expectServing(NAMES, GOOD);
  });

  it("waits for the job of an interrupted deployment, and then rolls it back", async () => {
    const home = join(directory, "web-1");
    writeFileSync(join(home, "hook"), "timeout 60 sh -c 'until [ -e resume ]; do sleep 0.1; done'");
    const interrupted = startScript("v7");
    try {
      await until("the installation starts", () => !existsSync(join(home, "hook")));
    } finally {
      await interrupted.kill();
    }

    const result = await deploy(GOOD, async (script) => {
      await script.sees("web-1: deploying");
      writeFileSync(join(home, "resume"), "");
    });

    expect(result).toMatchObject({ code: 0, installed: [`web-1 ${GOOD}, 1 drained`] });
    await expectServing(NAMES, GOOD);
  });

  it("leaves a server alone whose deploying tag has another value", async () => {
    await onFirstServer("tags", "-set", "deploying=api");

    expect(await deploy("v3")).toMatchObject({
      code: 1,
      output: expect.stringContaining("deploying=api") as string,
      installed: [],
    });
    await expectFirstServerTags({ deploying: "api" });
    await onFirstServer("tags", "-delete", "deploying");
  });

  /** Drains web-1 with the default reason, and then changes what its application responds. */
  async function drainFirstServerWith(version: string, state: string): Promise<void> {
    await onFirstServer("drain", "-service=web", "-wait=0s");
    await expectServing(["web-2", "web-3"], GOOD);
    writeFileSync(join(directory, "web-1/version"), version);
    await until(`the check of web-1 is ${state}`, async () => {
      const { stdout } = await balancer.command(ours, ["members", "-name=web-1"]);
      return stdout.includes(`:${state}`);
    });
  }

  it("leaves a drained server alone if its check only warns", async () => {
    await drainFirstServerWith("overloaded", "warning");

    expect(await deploy(GOOD)).toMatchObject({ code: 0, installed: [] });
    await expectFirstServerTags({ "serf.drain.web": "maintenance" });
  });

  it("counts a server as critical if it has the default drain and a failing check", async () => {
    await drainFirstServerWith("broken", "critical");

    expect(await deploy(GOOD)).toMatchObject({
      code: 1,
      output: expect.stringContaining("web-1: draining") as string,
    });
  });

  it("does so even if that server's details do not arrive", async () => {
    const wrapper = `#!/bin/sh\n"$WRAPPED" "$@" | jq 'del(.instances[] | .output, .since, .drain)'`;
    const path = join(directory, "without-details");
    writeFileSync(path, wrapper, { mode: 0o755 });
    const wrapped = recipeEnvironment(ours, balancer.rpcPort)["SERF"] ?? "";

    const script = startScript(GOOD, { SERF: path, WRAPPED: wrapped });

    expect(await script.ends()).toBe(1);
    expect(script.output).toContain("web-1: draining");
  });

  it.each(["deploying=web", "-reason=deployment"])(
    "keeps that server's drain if it backs out after the step with %s",
    async (word) => {
      const home = join(directory, "web-1");
      // After that step, the server sees an unfinished deployment on another member.
      const wrapper = `#!/bin/sh -e
[ "$1" != members ] || [ ! -e rival ] || exec echo '{"members":[{"name":"web-9"}]}'
"$WRAPPED" "$@"
case " $* " in *" ${word} "*) touch rival ;; esac`;
      writeFileSync(join(home, "wrapper"), wrapper, { mode: 0o755 });
      writeFileSync(join(home, "environment"), 'export WRAPPED="$SERF" SERF=./wrapper');

      const result = await deploy("v3");
      writeFileSync(join(home, "environment"), "");
      rmSync(join(home, "rival"));

      const output = expect.stringContaining("unfinished on web-9") as string;
      expect(result).toMatchObject({ code: 1, output, installed: [] });
      await expectFirstServerTags({ "serf.drain.web": "maintenance" });
    },
  );

  it("repairs that server", async () => {
    await onFirstServer("tags", "-set", "version=v1");
    await until("the tag has arrived", async () => {
      const { stdout } = await balancer.command(ours, ["members", "-tag=version=v1"]);
      return stdout.includes("web-1");
    });

    expect(await deploy(GOOD)).toMatchObject({ code: 0, installed: [`web-1 ${GOOD}, 1 drained`] });
    await expectServing(NAMES, GOOD);
  });

  it("pauses while its view of a finished server is stale", async () => {
    // With these two commands, the server's new tag arrives only when the script sleeps.
    const bin = mkdtempSync(join(directory, "bin-"));
    const serf = `#!/bin/sh
[ "$1" = services ] || exec echo '{"Responses":{"web-1":"running v2"}}'
[ -e ${bin}/slept ] && version=v2 || version=v1
printf '{"instances":[{"name":"web-1","state":"passing","tags":{"version":"%s"}}]}' $version`;
    writeFileSync(join(bin, "serf"), serf, { mode: 0o755 });
    writeFileSync(join(bin, "sleep"), `#!/bin/sh\ntouch ${bin}/slept`, { mode: 0o755 });

    const script = startScript("v2", {
      SERF: `${bin}/serf`,
      PATH: `${bin}:${process.env["PATH"]}`,
    });
    try {
      expect(await script.ends()).toBe(0);
    } finally {
      await script.kill();
    }
    expect(script.output).toBe("web-1: deploying\nweb-1: running v2\n");
  });

  it("fails if a server is down, even if every server has the version", async () => {
    await webAgents[2]?.kill();
    // nginx drops a server as soon as it is suspected, which is earlier.
    await until(
      "web-3 has failed",
      async () => (await balancer.members()).get("web-3") === "failed",
    );
    await expectServing(["web-1", "web-2"], GOOD);

    expect(await deploy(GOOD)).toMatchObject({
      code: 1,
      output: expect.stringContaining("web-3: failed") as string,
      installed: [],
    });
  });

  it("does not stop the last usable server", async () => {
    await webAgents[1]?.command(ours, ["drain", "-wait=0s", "-confirm-node=web-1"]);
    await expectServing(["web-1"], GOOD);

    expect(await deploy("v3")).toMatchObject({
      code: 1,
      output: expect.stringContaining("no other server is usable") as string,
      installed: [],
    });
  });
});
