/** Browser tests that the panels claim only what they know, against real agents. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { PANEL, violations } from "./support/accessibility.ts";
import { chromiumPath, headline, TestBrowser } from "@x/test-support/browser";

const press = (page: Page, name: string) => page.getByRole("button", { name }).click();
const sees = (page: Page, text: string | RegExp) => page.getByText(text).waitFor();

/** Calls the HTTP API, which is quicker than a command, and returns whether the call succeeded. */
async function request(method: string, url: URL, body: object): Promise<boolean> {
  const headers = { "content-type": "application/json" };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  await response.arrayBuffer();
  return response.ok;
}

/** Expects the open panel to show exactly the warnings that the command prints. */
async function warnsAs(page: Page, agent: AgentProcess, words: string[]): Promise<void> {
  const { stderr } = await agent.command(ourProgram(), words);
  const printed = stderr.match(/Warning: .*/g)?.toSorted();
  const alerts = page.getByRole("dialog").getByRole("alert");
  await expect
    .poll(async () => (await alerts.allInnerTexts()).toSorted(), { timeout: 30_000 })
    .toEqual(printed);
}

describe.skipIf(chromiumPath === undefined)("the results of the dashboard's actions", () => {
  const directory = mkdtempSync(join(tmpdir(), "serf-action-results-"));
  const agents = new AgentGroup();
  let browser: TestBrowser;

  beforeAll(async () => {
    browser = await TestBrowser.start();
  });

  afterEach(() => agents.close());

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true });
  });

  const start = (node: string, ...flags: readonly string[]): Promise<AgentProcess> =>
    agents.start(ourProgram(), { node, flags });

  /** Starts the agent `own`, which serves the dashboard. */
  async function serve(...flags: readonly string[]) {
    const address = `127.0.0.1:${await freePort()}`;
    return {
      own: await start("own", `-http-addr=${address}`, ...flags),
      url: `http://${address}/ui/`,
    };
  }

  async function open(url: string, token?: string): Promise<Page> {
    const page = await browser.open(url);
    onTestFinished(() => page.context().close());
    if (token !== undefined) {
      await page.getByLabel("Token").fill(token);
      await page.keyboard.press("Enter");
    }
    return page;
  }

  function tokenFlag(token: string): string {
    writeFileSync(join(directory, token), token, { mode: 0o600 });
    return `-rpc-auth-file=${join(directory, token)}`;
  }

  it("warns, as the commands do, that an action may not reach a failed member", async () => {
    const { own, url } = await serve("-profile=local", "-tag=role=web");
    const balancer = await start("lb-1", "-profile=local", "-tag=role=lb", `-join=${own.bind}`);
    const page = await open(`${url}#member=own`);
    await headline(page, "Both members are alive.");
    balancer.signal("SIGSTOP");
    await headline(page, /has failed: lb-1/);

    await press(page, "Drain this member");
    await sees(page, "cannot reach lb-1 (failed), so this drain may not propagate there.");
    await sees(page, "the service web will have no usable instance left.");
    await press(page, "Drain it");
    await sees(page, "The member is drained.");
    await warnsAs(page, own, ["drain", "-wait=0s"]);
    await press(page, "End the drain");
    await sees(page, "cannot reach lb-1 (failed), so the end of this drain may not have");

    await page.goto(`${url}#panel=event`);
    await page.getByPlaceholder("deploy").fill("deploy");
    await page.keyboard.press("Enter");
    await warnsAs(page, own, ["event", "deploy"]);

    await page.goto(`${url}#panel=query`);
    await page.getByPlaceholder("uptime").fill("uptime");
    await page.keyboard.press("Enter");
    await sees(page, "1 of 2 members acknowledged");
    await sees(page, "cannot reach lb-1 (failed), so this query may not have propagated there.");
  });

  it("warns of a drain on an agent that has not reached its cluster", async () => {
    const { url } = await serve(`-retry-join=127.0.0.1:${await freePort()}`);
    const page = await open(`${url}#member=own`);

    await press(page, "Drain this member");
    await press(page, "Drain it");

    await sees(page, "cannot reach the cluster that it is configured to join, so this drain");
  });

  it("warns, as serf drain does, of a drain on a seed that knows no other member", async () => {
    const { own, url } = await serve();
    const page = await open(`${url}#member=own`);

    await press(page, "Drain this member");
    await press(page, "Drain it");

    await sees(page, "The member is drained.");
    await sees(page, "the agent knows no other member.");
    await warnsAs(page, own, ["drain", "-wait=0s"]);
  });

  it("matches a query's tag filter against whole values, and keeps it visible", async () => {
    const handler = "-event-handler=query:where=echo here";
    const { own, url } = await serve("-tag=role=web", handler);
    await start("cache", "-tag=role=webcache", handler, `-join=${own.bind}`);
    const page = await open(`${url}#panel=query`);
    await headline(page, "Both members are alive.");
    const summary = page.getByRole("dialog").locator("summary");

    await page.getByPlaceholder("uptime").fill("where");
    await summary.click();
    await page.getByLabel("Names").fill("own, cache");
    await page.getByPlaceholder("role=web").fill("role=web");
    await summary.click();
    await press(page, "Send query");

    await sees(page, "1 responded, 1 of 1 member acknowledged.");
    expect(await page.locator(".answers .names").innerText()).toBe("own");
    expect(await summary.innerText()).toBe("Filter members: own, cache with role=web");
  });

  it("names the timeout for a slow handler, and applies it", async () => {
    const { url } = await serve("-event-handler=query:slow=sleep 4; echo finished");
    const page = await open(`${url}#panel=query`);
    await page.getByPlaceholder("uptime").fill("slow");
    await press(page, "Send query");
    await sees(page, "If the handler is slow, enter a longer Timeout.");

    await page.getByLabel("Timeout").fill("25s");
    await press(page, "Send query");

    await sees(page, "finished");
  });

  it("says where the log begins", async () => {
    const { own, url } = await serve();
    const send = (name: string) =>
      request("POST", new URL("../v1/events", url), { name, coalesce: false });
    expect(await send("early")).toBe(true);
    // The agent logs at most 500 events in 10 s, and keeps 512 lines.
    await until("the early event leaves the agent's buffer", async () => {
      for (let count = 0; count < 10; count += 1) await send("late");
      return own.output.split("user-event: late").length > 520;
    });
    const page = await open(`${url}#panel=log`);
    const oldest = await page.locator(".log li").last().innerText();

    await page.getByLabel("Search the log").fill("user-event: early");

    await sees(page, "No matching lines.");
    await sees(page, new RegExp(`only the last \\d+ lines, from ${oldest.slice(0, 19)}\\.`));
  });

  it("names the member that does not list its keys", async () => {
    const key = `-encrypt=${randomBytes(32).toString("base64")}`;
    const { own, url } = await serve(key, tokenFlag("token"));
    const hung = await start("hung", key, `-join=${own.bind}`);
    const page = await open(`${url}#panel=keys`, "token");
    await headline(page, "Both members are alive.");
    await page.getByRole("button", { name: "List the keys" }).waitFor();

    hung.signal("SIGSTOP");
    await press(page, "List the keys");

    await sees(page, "No answer in time");
    expect(await page.locator(".missing .names").innerText()).toBe("hung");
    expect(await violations(page, PANEL)).toEqual([]);

    await headline(page, /has failed: hung/);
    await press(page, "List again");

    await sees(page, "cannot reach hung (failed). The keys of unreachable members are not listed.");
  });

  it("recommends serf init for a cluster without encryption", async () => {
    const { url } = await serve(tokenFlag("token"));

    const page = await open(`${url}#panel=keys`, "token");

    await sees(page, "serf init -new");
    expect(await page.getByRole("dialog").innerText()).not.toContain("-encrypt");
  });

  it("runs the doctor anew after a repair", async () => {
    const { own, url } = await serve("-tag=role=web");
    await own.command(ourProgram(), ["drain", "-wait=0s"]);
    const page = await open(`${url}#panel=doctor`);
    await press(page, "Run the checks");
    await sees(page, /^Checked at /);
    const findings = page.locator(".finding").filter({ hasText: "web" });
    expect(await findings.count()).toBeGreaterThan(0);

    expect(await request("DELETE", new URL("../v1/drain", url), {})).toBe(true);
    const response = page.waitForResponse(/v1\/doctor/);
    await press(page, "Check again");
    await response;

    await sees(page, /Checked at /);
    expect(await findings.count()).toBe(0);
  });

  it.each([
    ["an outdated token", "old", /rejects the RPC token of serf ui\. Restart serf ui with/],
    ["no token", undefined, /serf ui has none\. Restart serf ui with -rpc-auth-file/],
  ])("gives the cause and the remedy if serf ui has %s", async (_, token, advice) => {
    const rpcPort = await freePort();
    const flags = ["-http-addr=127.0.0.1:0", `-rpc-addr=127.0.0.1:${rpcPort}`];
    if (token !== undefined) flags.push(tokenFlag(token));
    const ui = RunningProgram.serf(ourProgram(), ["ui", ...flags]);
    onTestFinished(async () => void (await ui.kill()));
    const page = await open(await ui.sees(/(http:\S+ui\/)/), token);
    await sees(page, "reconnects automatically");

    await agents.start(ourProgram(), { node: "own", rpcPort, flags: [tokenFlag("new")] });

    await sees(page, advice);
    expect(await page.getByText("reconnects automatically").count()).toBe(0);
  });

  it("logs no browser errors", () => {
    expect(browser.faults).toEqual([]);
  });
});
