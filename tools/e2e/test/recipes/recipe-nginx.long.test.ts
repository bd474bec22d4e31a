/** Runs the nginx recipe's files in front of web servers that drop connections or stop. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { adapted, recipes, root } from "@x/test-support/recipe-cluster";
import { curl, RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const nginx = programOnPath("nginx", "nginx-light");
const SERVER_COUNT = 3;
const ALL_SUCCEED = Array.from({ length: 2 * SERVER_COUNT }, () => 200);

const GUIDE = readFileSync(join(root, "docs/guides/templates.md"), "utf8");
const TEMPLATES = {
  recipe: readFileSync(join(recipes, "nginx/upstream.conf.liquid"), "utf8"),
  "template guide": /```liquid\n(.*?)```/s.exec(GUIDE)?.[1] ?? "",
};

/** Starts a server that responds with its port, and drops the connection of a request for `/drop`. */
async function startWebServer(port: number): Promise<Server> {
  const server = createServer((request, response) =>
    request.url === "/drop" ? request.socket.destroy() : response.end(String(port)),
  );
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(port, "127.0.0.1"), "listening");
  return server;
}

/** Starts nginx in front of web servers that are registered with the given address. */
async function startSite(
  address: string,
  liquid: string,
): Promise<{ url: string; servers: Server[] }> {
  const directory = mkdtempSync(join(tmpdir(), "recipe-nginx-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const ports = await Promise.all(Array.from({ length: SERVER_COUNT }, () => freePort()));
  const servers = await Promise.all(ports.map(startWebServer));
  const services = ports.map((port) => ({ name: "web", id: `web-${port}`, address, port }));
  // nginx would reject its whole configuration because of this instance.
  if (liquid !== TEMPLATES.recipe)
    services.push({ name: "web", id: "named", address: "gone.invalid", port: 80 });
  const definitions = join(directory, "services.json");
  writeFileSync(definitions, JSON.stringify({ services }));
  const agent = await AgentProcess.start(ours, {
    node: "a",
    flags: [`-config-file=${definitions}`],
  });
  onTestFinished(async () => void (await agent.kill()));

  const host = `127.0.0.1:${await freePort()}`;
  const [config, upstream] = [`${directory}/nginx.conf`, `${directory}/conf.d/upstream.conf`];
  mkdirSync(join(directory, "conf.d"));
  adapted("nginx/web.conf", { "listen 8080": `listen ${host}` }, `${directory}/conf.d/web.conf`);
  writeFileSync(upstream, "upstream web { server 127.0.0.1:9 down; }");
  writeFileSync(
    config,
    `daemon off; pid ${directory}/nginx.pid; error_log stderr notice;
     events {} http { access_log off; include conf.d/*.conf; }`,
  );
  const proxy = new RunningProgram(nginx ?? "", ["-c", config]);
  // SIGKILL would orphan nginx's workers.
  onTestFinished(async () => void (await proxy.kill("SIGTERM")));
  const firstWorker = await proxy.sees(/start worker process (\d+)\n/);

  const reload = `${recipes}/nginx/reload.sh ${directory}`;
  writeFileSync(join(directory, "upstream.liquid"), liquid);
  const template = `-template=${directory}/upstream.liquid:${upstream}:${reload}`;
  const render = ["render", "-once", template, `-check=${recipes}/nginx/check.sh {}`];
  expect(await agent.command(ours, render)).toMatchObject({ exitCode: 0 });
  await proxy.sees(`worker process ${firstWorker} exited`);
  const used = new Set<string>();
  await until("every server has responded", async () => {
    used.add((await curl(host)).body);
    return ports.every((port) => used.has(String(port)));
  });
  return { url: `http://${host}`, servers };
}

async function statusesOf(url: string): Promise<number[]> {
  const statuses = [];
  while (statuses.length < ALL_SUCCEED.length) statuses.push((await curl(url)).status);
  return statuses;
}

it.skipIf(nginx === undefined).each([
  ["127.0.0.1", "recipe"],
  ["localhost", "recipe"],
  ["127.0.0.1", "template guide"],
] as const)(
  "nginx keeps serving after a dropped request, and while stopped servers are listed at %s (%s)",
  async (address, source) => {
    const { url, servers } = await startSite(address, TEMPLATES[source]);

    expect((await curl(`${url}/drop`)).status).toBe(502);
    expect(await statusesOf(url)).toEqual(ALL_SUCCEED);

    for (const server of servers.slice(1)) server.close().closeAllConnections();
    expect(await statusesOf(url)).toEqual(ALL_SUCCEED);
  },
);
