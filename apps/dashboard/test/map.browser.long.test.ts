/** Browser tests of the latency map, with three real agents in one site and one in another. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { chromiumPath, closePanel, headline, TestBrowser } from "@x/test-support/browser";
import { ourProgram } from "@x/test-support/programs";
import { estimatedRttSeconds } from "@x/vivaldi";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { isMeasured } from "../src/model/member-view.ts";
import { readCoordinates } from "../src/source/http/gateway-records.ts";
import { DelayingProxy } from "./support/delaying-proxy.ts";

const DELAY_MS = 100;
/** Frequent probes, so that the coordinates converge in a few seconds. */
const TIMING = { probe_interval: "400ms", probe_timeout: "240ms", suspicion_mult: 3 };

/** Keeps the labels of the map's latest picture. A member has one only while it is in view. */
const RECORD_LABELS = `{
  const canvas = CanvasRenderingContext2D.prototype;
  const { clearRect, fillText } = canvas;
  window.labels = [];
  // The map draws offscreen, unlike the charts.
  canvas.clearRect = function (...area) {
    if (!this.canvas.isConnected) window.labels = [];
    clearRect.apply(this, area);
  };
  canvas.fillText = function (text, ...place) {
    if (!this.canvas.isConnected) window.labels.push(text);
    fillText.call(this, text, ...place);
  };
}`;

describe.skipIf(chromiumPath === undefined)("the map of two sites", () => {
  const agents = new AgentGroup();
  const proxy = new DelayingProxy(DELAY_MS);
  const directory = mkdtempSync(join(tmpdir(), "map-"));
  let seed: AgentProcess | undefined;
  let far: AgentProcess;
  let browser: TestBrowser;
  let page: Page;

  async function start(node: string, settings = {}): Promise<AgentProcess> {
    const { bindPort, advertise } = await proxy.add(node === "far" ? "remote" : "local");
    const path = join(directory, `${node}.json`);
    writeFileSync(path, JSON.stringify({ ...TIMING, ...settings, advertise }));
    const flags = [`-config-file=${path}`, ...(seed ? [`-join=${seed.bind}`] : [])];
    return agents.start(ourProgram(), { node, flags, bindPort });
  }

  const button = (name: string | RegExp) => page.getByRole("button", { name });
  const labels = async (): Promise<string[]> => {
    await page.evaluate("new Promise(requestAnimationFrame)");
    return page.evaluate("labels");
  };
  const membersInView = async () => (await labels()).filter((text) => /^(far|near)/.test(text));

  beforeAll(async () => {
    const address = `127.0.0.1:${await freePort()}`;
    seed = await start("near-1", { http_addr: address });
    [far, browser] = await Promise.all([
      start("far"),
      TestBrowser.start(),
      start("near-2"),
      start("near-3"),
    ]);
    let json: unknown;
    await until("the coordinates have converged", async () => {
      json = await (await fetch(`http://${address}/v1/coordinates`)).json();
      const coordinates = readCoordinates(json);
      const [own, remote] = [coordinates.get("near-1"), coordinates.get("far")];
      if (own === undefined || remote === undefined || coordinates.size < 4) return false;
      // The map leaves out a member that is unmeasured, or whose error exceeds twice the median.
      if (![...coordinates.values()].every(isMeasured)) return false;
      const errors = [...coordinates.values()].map(({ error }) => error);
      const [worst = 0, median = 0] = errors.toSorted((one, other) => other - one);
      return worst <= 2 * median && estimatedRttSeconds(own, remote) * 1_000 > 0.7 * DELAY_MS;
    });
    page = await browser.open("about:blank");
    // On a busy machine, later coordinates could move a member out of a zoomed view at any moment.
    await page.route("**/v1/coordinates", (route) => route.fulfill({ json }));
    await page.goto(`http://${address}/ui/`);
    await page.evaluate(RECORD_LABELS);
  });

  afterAll(async () => {
    await browser?.close();
    await agents.close();
    proxy.close();
    rmSync(directory, { recursive: true });
  });

  it("opens only on request, and gives the range of RTTs on its button and in its caption", async () => {
    const range = String.raw`[\d.]+ [µm]s to ([7-9]\d|[\d,]{3,}) ms`;
    const show = button(new RegExp(String.raw`^Map \(RTT ${range}\)$`));
    await show.waitFor();
    expect(await page.getByRole("application").count()).toBe(0);

    await show.click();

    await page.getByText(new RegExp(`^RTT from this agent: ${range}. Distance shows`)).waitFor();
    await expect.poll(membersInView).toContain("far");
    await expect.poll(labels).not.toContainEqual(expect.stringContaining("unknown"));
  });

  it("keeps a member in view however far it zooms in", async () => {
    for (let count = 0; count < 8; count += 1) {
      await (count % 2 === 0 ? button("Zoom in").click() : page.locator(".map").press("+"));
      await expect.poll(membersInView).not.toEqual([]);
    }
    expect(await membersInView()).not.toHaveLength(4);
  });

  it("follows the keyboard's selection to each site", async () => {
    let visited = "";
    const keys = ["Left", "Right", "Up", "Down"].flatMap((key) => Array<string>(4).fill(key));
    for (const key of [...keys, ...keys]) {
      await page.locator(".map").press(`Arrow${key}`);
      const name = await page.locator(".map-hint bdi").innerText();
      await expect.poll(membersInView).toContain(name);
      visited += `${name} `;
      if (visited.includes("far near")) break;
    }
    expect(visited).toMatch(/^near.*far near/);
  });

  it("says that a new member's RTT is unknown while a member is selected", async () => {
    const isRing = (text: string): boolean => /^[\d.]+ [µm]s$/.test(text);
    const select = (name: string) => page.getByRole("table").getByRole("button", { name }).click();
    await button("Show all").click();
    await select("far");

    await start("new");

    await expect.poll(labels).toContain("1 with unknown RTT");
    expect((await labels()).some(isRing)).toBe(true);
    await select("new");
    await expect.poll(async () => (await labels()).some(isRing)).toBe(false);
    await closePanel(page);
  });

  it("stays open when the remote site fails", async () => {
    await far.kill();

    await headline(page, "1 of 5 members has failed: far");
    expect(await page.getByRole("application").count()).toBe(1);
    expect(await membersInView()).toContain("far");
    expect(browser.faults).toEqual([]);
  });
});
