/** Tests the dashboard behind a default nginx configuration, and HAProxy's health checks. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { type Browser, chromium } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { curl, RunningProgram } from "@x/test-support/running-program";
import { chromiumPath } from "@x/test-support/browser";

const NAME = "IP-10-0-1-185.a-rather-long-subdomain.eu-west-1.compute.internal";
/** The member's name as the dashboard's table shows it, without the domain. */
const SHOWN_NAME = "IP-10-0-1-185";
const hasProxies = ["nginx", "haproxy"].every((name) => programOnPath(name) !== undefined);

describe.skipIf(chromiumPath === undefined || !hasProxies)("the gateway behind a proxy", () => {
  const directory = mkdtempSync(join(tmpdir(), "serf-proxy-"));
  const agents = new AgentGroup();
  const proxies: RunningProgram[] = [];
  let agent: AgentProcess;
  let browser: Browser;
  let gateway = "";
  let port = 0;

  function startProxy(name: string, config: string, flags: readonly string[]): RunningProgram {
    writeFileSync(join(directory, name), config);
    const proxy = new RunningProgram(name, [...flags, join(directory, name)]);
    proxies.push(proxy);
    return proxy;
  }

  beforeAll(async () => {
    [gateway, port] = [`[::1]:${await freePort()}`, await freePort()];
    const flags = [`-http-addr=${gateway}`, "-http-name=ops.example.com"];
    agent = await agents.start(ourProgram(), { node: NAME, flags });
    startProxy(
      "nginx",
      `pid ${directory}/pid; daemon off; master_process off; events {}
       http { access_log off; server { listen 127.0.0.1:${port};
         location / { proxy_pass http://${gateway}; }
         location /serf/ { proxy_pass http://${gateway}/; }
         location = /page { default_type text/html; return 200 "another site"; } } }`,
      ["-e", "stderr", "-p", directory, "-c"],
    );
    const args = ["--no-sandbox", "--host-resolver-rules=MAP *.example.com 127.0.0.1"];
    browser = await chromium.launch({ executablePath: chromiumPath ?? "", args });
    const health = `http://127.0.0.1:${port}/healthz`;
    await until("nginx answers", async () => (await curl(health).catch(() => {}))?.status === 200);
  });
  afterAll(async () => {
    await browser?.close();
    await Promise.all([agents.close(), ...proxies.map((proxy) => proxy.kill())]);
    rmSync(directory, { recursive: true, force: true });
  });

  it.each(["/", "/serf/"])("serves a live, working dashboard under %s", async (path) => {
    const page = await browser.newPage();
    const base = `http://ops.example.com:${port}${path}`;
    const badUrls: string[] = [];
    page.on("response", (response) => {
      if (response.status() >= 400 || !response.url().startsWith(base))
        badUrls.push(response.url());
    });

    await page.goto(base);

    await page.getByRole("row").filter({ hasText: SHOWN_NAME }).waitFor();
    const name = `deploy-${path.length}`;
    const body = JSON.stringify({ name, coalesce: false });
    const send = `fetch("../v1/events", { method: "POST", body: '${body}' }).then((r) => r.status)`;
    expect(await page.evaluate(send)).toBe(202);
    await page.getByText(name).first().waitFor();
    expect([page.url(), badUrls]).toEqual([`${base}ui/`, []]);
    await page.close();
  });

  it("rejects cross-site images and POSTs but allows cross-site navigation", async () => {
    const page = await browser.newPage();
    const session = await page.context().newCDPSession(page);
    const statuses: number[] = [];
    await page.goto(`http://other.example.com:${port}/page`);
    // Use the DevTools protocol, because the browser hides cross-origin responses from the page.
    session.on("Network.responseReceivedExtraInfo", ({ statusCode, headers }) => {
      if ("x-content-type-options" in headers) statuses.push(statusCode);
    });
    await session.send("Network.enable");

    for (const base of [`http://${gateway}`, `http://ops.example.com:${port}/serf`]) {
      await page.evaluate(`new Image().src = "${base}/v1/members"`);
      const post = `fetch("${base}/v1/leave", { method: "POST", mode: "no-cors" }).catch(String)`;
      await page.evaluate(post);
    }

    await until("four answers", () => statuses.filter((status) => status === 403).length >= 4);
    expect([statuses.filter((status) => status < 400), agent.exitCode]).toEqual([[], undefined]);
    await page.evaluate(`location = "http://${gateway}/"`);
    await page.getByRole("row").filter({ hasText: SHOWN_NAME }).waitFor();
    await page.close();
  });

  it("passes HAProxy's default health checks", async () => {
    const backends = ["", "/readyz", "GET /healthz"].map(
      (request, index) => `backend b${index}
         option httpchk ${request}
         option log-health-checks
         server serf ${gateway} check inter 30s`,
    );
    // HAProxy also uses the check interval (`inter 30s`) as the check timeout, so a slow machine
    // does not fail the checks. `max-spread-checks` makes the first checks start immediately
    // despite the long interval.
    const config = `global\n log stdout local0\n max-spread-checks 1ms\ndefaults\n mode http\n log global
       frontend unused\n bind 127.0.0.1:${await freePort()}\n${backends.join("\n")}\n`;

    const haproxy = startProxy("haproxy", config, ["-db", "-f"]);

    for (const index of backends.keys()) await haproxy.sees(`b${index}/serf succeeded`);
    expect(haproxy.output).not.toContain("failed");
  });
});
