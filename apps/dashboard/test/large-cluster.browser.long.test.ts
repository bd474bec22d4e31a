/** Browser test with 2,000 members, covering responsiveness and the escaping of hostile strings. */
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PANEL, violations } from "./support/accessibility.ts";
import { chromiumPath, closePanel, headline, TestBrowser } from "@x/test-support/browser";
import { crowd, FakeGateway } from "./support/fake-gateway.ts";
import { takeScreenshot } from "@x/test-support/screenshots";
import { watchFrames } from "./support/frame-timing.ts";

const HOSTILE = [
  "<img src=x onerror=document.title='taken'>",
  "right-to-left \u202eevil\u202c mark",
  "😀".repeat(120),
  "javascript:alert(1)",
  "__proto__",
];

describe.skipIf(chromiumPath === undefined)("the dashboard with 2,000 members", () => {
  const members = [
    ...crowd(1_995),
    ...HOSTILE.map((name) => ({ name, tags: { [name]: name }, status: "alive" })),
  ];
  let server: FakeGateway;
  let browser: TestBrowser;
  let page: Page;

  beforeAll(async () => {
    [server, browser] = await Promise.all([FakeGateway.start(members), TestBrowser.start()]);
    page = await browser.open(server.url);
    await headline(page, "All 2,000 members are alive.");
    await page.getByRole("button", { name: "Map (RTT" }).click();
  });

  afterAll(async () => {
    await browser?.close();
    await server?.close();
  });

  it("does not saturate the main thread when 100 members fail at once", async () => {
    server.sendEvent("deploy", "v42");
    await page.getByRole("region", { name: "Timeline" }).getByText("v42").waitFor();
    const failing = members.filter(({ tags }) => tags["dc"] === "virginia").slice(0, 100);
    const report = await watchFrames(page, 90, () => server.fail(failing));
    const { busyShare, framesPerSecond, workMsPerFrame } = report;
    console.log(
      `${Math.round(framesPerSecond)} frames a second, ${workMsPerFrame.toFixed(1)} ms of work for each`,
    );

    await headline(page, /100 of 2,000 members have failed/);
    await headline(page, "db and web are degraded.");
    await page.getByRole("heading", { name: "web 1,421/1,496 usable" }).waitFor();
    expect(busyShare).toBeLessThan(0.9);
    expect(await page.getByRole("region", { name: "Timeline, newest" }).innerText()).toMatch(
      /100 members failed[^]*deploy event received/,
    );
    await takeScreenshot(page, "dashboard-map.png");
  });

  it("fits on a phone and is accessible in dark mode", async () => {
    await page.emulateMedia({ colorScheme: "dark" });
    await page.setViewportSize({ width: 390, height: 844 });

    const width = await page.evaluate("document.documentElement.scrollWidth");
    expect(width).toBe(390);
    const names = await page.getByRole("columnheader", { name: "Name" }).boundingBox();
    expect(names?.width).toBeGreaterThan(110);
    expect(await violations(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: "light" });
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  it("shows the doctor's findings accessibly in dark mode", async () => {
    await page.emulateMedia({ colorScheme: "dark" });
    await page.getByRole("button", { name: "Doctor" }).click();
    await page.getByRole("dialog").getByText("serf force-leave node-1").waitFor();
    expect(await violations(page, PANEL)).toEqual([]);
    await closePanel(page);
    await page.emulateMedia({ colorScheme: "light" });
  });

  it("filters members as the user types", async () => {
    await page.keyboard.press("/");
    await page.keyboard.type("role:db dc:sydney");
    await page.getByText("100 members found").waitFor();
    await page.keyboard.press("Escape");
  });

  it("reaches the last row by keyboard", async () => {
    await page.keyboard.press("l");
    await page.keyboard.press("End");
    await page.locator('[data-row="1999"]:focus').waitFor();
    await page.keyboard.press("Enter");
    await page.getByRole("dialog").waitFor();
    await page.keyboard.press("Escape");
  });

  it.each(HOSTILE)("renders the member name %j as plain text", async (name) => {
    await page.getByRole("searchbox").fill(name.slice(0, 12));
    await page.getByRole("row").getByRole("button", { name, exact: true }).click();
    const panel = page.getByRole("dialog");
    await panel.getByRole("heading", { level: 2 }).filter({ hasText: name }).waitFor();
    expect(await panel.locator(".tag-whole").textContent()).toBe(`${name}=${name}`);
    expect(await page.locator("img").count()).toBe(0);
    await page.keyboard.press("Escape");
  });

  it("shows in rows of fixed height that a drained instance still gets traffic", async () => {
    const tags = { "service.payments-api": "80:passing", "serf.drain.payments-api": "systemd" };
    const gateway = await FakeGateway.start(crowd(101).map((each) => ({ ...each, tags })));
    onTestFinished(() => gateway.close());
    const tab = await browser.open(gateway.url);
    onTestFinished(() => tab.context().close());
    const row = tab.getByRole("row").nth(2);
    const mark = row.getByText("draining, still gets traffic").filter({ visible: true });
    // An intersection observer takes account of every ancestor that clips the mark.
    const visibleShare = (element: Element): Promise<number | undefined> =>
      new Promise((resolve) => {
        element.closest("table")?.querySelector("thead")?.scrollIntoView();
        new IntersectionObserver(([entry]) => resolve(entry?.intersectionRatio)).observe(element);
      });

    for (const width of [1440, 390, 320]) {
      await tab.setViewportSize({ width, height: 844 });
      expect.soft(await mark.evaluate(visibleShare), `at ${width} px`).toBeCloseTo(1, 1);
      expect((await row.boundingBox())?.height).toBe(36);
    }
  });

  it("prompts for a token and remembers it across a reload", async () => {
    const locked = await FakeGateway.start(crowd(3), "secret");
    const tab = await browser.open(locked.url);
    await tab.getByLabel("Token").fill("wrong");
    await tab.keyboard.press("Enter");
    await tab.getByText("The agent does not accept this token.").waitFor();
    await tab.getByLabel("Token").fill("secret");
    await tab.keyboard.press("Enter");
    await headline(tab, "All 3 members are alive.");

    await tab.reload();
    await headline(tab, "All 3 members are alive.");
    await tab.close();
    await locked.close();
  });

  it("logs no browser errors", async () => {
    expect(await page.title()).toContain("100 failed");
    expect(browser.faults).toEqual([]);
  });
});
