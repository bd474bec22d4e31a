/** Browser tests of what the dashboard says during drains, reloads and restarts of real agents. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, referenceProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { chromiumPath, closePanel, headline, TestBrowser } from "@x/test-support/browser";

const reference = referenceProgram();
const timelineOf = (page: Page) => page.getByRole("region", { name: "Timeline, newest" });
const openMember = (page: Page, name: string) =>
  page.getByRole("row").getByRole("button", { name, exact: true }).click();

describe.skipIf(chromiumPath === undefined)("the dashboard during operations", () => {
  const directory = mkdtempSync(join(tmpdir(), "serf-operations-"));
  const configPath = join(directory, "web.json");
  const agents = new AgentGroup();
  let browser: TestBrowser;
  let own: AgentProcess;
  let other: AgentProcess;
  let page: Page;
  let httpAddress = "";

  const deploy = (version: string): void =>
    writeFileSync(
      configPath,
      JSON.stringify({ services: [{ name: "web", port: 80, meta: { version } }] }),
    );
  const startOwn = async (...more: readonly string[]): Promise<void> => {
    const flags = [
      `-http-addr=${httpAddress}`,
      `-config-file=${configPath}`,
      `-join=${other.bind}`,
    ];
    flags.push("-profile=local", "-event-handler=query:check=echo fine", ...more);
    own = await agents.start(ourProgram(), { node: "own", flags, bindPort: own?.bindPort });
  };

  beforeAll(async () => {
    deploy("1.2");
    httpAddress = `127.0.0.1:${await freePort()}`;
    const flags = ["-profile=local", "-event-handler=query:check=exit 1"];
    [other, browser] = await Promise.all([
      agents.start(ourProgram(), { node: "other", flags }),
      TestBrowser.start(),
    ]);
    await startOwn();
    page = await browser.open(`http://${httpAddress}/ui/`);
  });

  afterAll(async () => {
    await browser?.close();
    await agents.close();
    rmSync(directory, { recursive: true });
  });

  it("shows the version that a reload changes", async () => {
    await headline(page, "Both members are alive.");
    deploy("1.3");

    await own.command(ourProgram(), ["reload"]);

    await timelineOf(page).getByText("changed version of web from 1.2 to 1.3").waitFor();
  });

  it("names the member whose query handler fails", async () => {
    await page.keyboard.press("q");
    await page.keyboard.type("check\n");

    await page
      .locator(".missing")
      .filter({ hasText: /No response.*printed too much.*other$/ })
      .waitFor();
    await closePanel(page);
  });

  it("says that a query to a hung agent may still run", async () => {
    own.signal("SIGSTOP");
    onTestFinished(() => own.signal("SIGCONT"));
    await page.keyboard.press("q");
    await page.keyboard.type("check\n");

    const warning = page.getByText("The query may still run");
    await warning.waitFor();
    own.signal("SIGCONT");
    await warning.waitFor({ state: "detached" });
    await closePanel(page);
  });

  it("claims the result of a drain only while it holds", async () => {
    const panel = page.getByRole("dialog");
    const result = () => panel.getByRole("status").allInnerTexts();
    const drain = async (): Promise<void> => {
      await panel.getByRole("button", { name: "Drain this member" }).click();
      await panel.getByRole("form").getByText("will be lost if the agent restarts.").waitFor();
      await panel.getByRole("button", { name: "Drain it" }).click();
      await expect.poll(result).toEqual(["The member is drained."]);
    };
    await openMember(page, "own");
    await drain();

    await own.kill();
    await startOwn();
    await panel.getByText("passing", { exact: true }).first().waitFor();
    await expect.poll(result).toEqual([]);

    await drain();
    await panel.getByRole("button", { name: "End the drain" }).click();
    await expect.poll(result).toEqual(["The drain has ended."]);
    await own.command(ourProgram(), ["drain", "-wait=0s"]);
    await panel.getByRole("button", { name: "End the drain" }).waitFor();
    expect(await result()).toEqual([]);
    await closePanel(page);
  });

  it("begins a new history at the agent's restart, and does not date the other member from it", async () => {
    const text = await timelineOf(page).innerText();

    expect(text.match(/This agent started|changed version|joined|missing/g)).toEqual([
      "This agent started",
    ]);
    await page.getByRole("row", { name: /^other alive – / }).waitFor();
  });

  it("gives no restart warning if the agent has a snapshot", async () => {
    await own.kill();
    await startOwn(`-snapshot=${join(directory, "snapshot")}`);
    await page.reload();
    await openMember(page, "own");

    await page.getByRole("button", { name: "Drain this member" }).click();

    expect(await page.getByRole("form").innerText()).not.toContain("restart");
  });

  it.skipIf(reference === undefined)(
    "follows a restart of HashiCorp Serf, and forgets a missing member",
    async () => {
      if (reference === undefined) return;
      const gone = await agents.start(reference, { node: "gone" });
      const first = await agents.start(reference, {
        node: "serving",
        flags: [`-join=${gone.bind}`],
      });
      const { bindPort, rpcPort } = first;
      const ui = RunningProgram.serf(ourProgram(), [
        "ui",
        "-http-addr=127.0.0.1:0",
        `-rpc-addr=${first.rpc}`,
      ]);
      onTestFinished(async () => void (await ui.kill()));
      await page.goto(await ui.sees(/(http:\S+ui\/)/));
      await headline(page, "Both members are alive.");

      first.signal("SIGSTOP");
      await page.getByText("The agent is not responding. The dashboard reconnects").waitFor();
      await Promise.all([first.kill(), gone.kill()]);
      await agents.start(reference, { node: "serving", bindPort, rpcPort });
      await headline(page, "1 of 2 members is missing: gone");
      await timelineOf(page).getByText("gone missing after this agent's restart").waitFor();

      await openMember(page, "gone");
      await page.getByRole("button", { name: "Mark as left" }).click();
      await page.getByRole("button", { name: "Mark it as left" }).click();
      await page.getByText("This member is not in the agent's list.").waitFor();
      await timelineOf(page).getByText("gone removed from the list").waitFor();
    },
  );

  it("logs no browser errors", () => {
    expect(browser.faults).toEqual([]);
  });
});
