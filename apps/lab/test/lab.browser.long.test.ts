/** Browser tests that inject and undo faults in the lab. */
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { chromiumPath, closePanel, headline, TestBrowser } from "@x/test-support/browser";
import { takeScreenshot } from "@x/test-support/screenshots";
import { buildLab } from "../build.mjs";

/** An upper bound on the number of tab stops on the page. */
const TABS_LIMIT = 80;
const FOCUS = `(() => {
  const element = document.activeElement;
  // Focus leaves the page when it wraps around from the last tab stop to the first.
  if (element === document.body) return { name: "", isVisible: true };
  const { outlineStyle } = getComputedStyle(element);
  const name = element.getAttribute("aria-label") ?? element.labels?.[0]?.firstChild.data;
  return { name: (name ?? element.textContent).trim(), isVisible: outlineStyle !== "none" };
})()`;

describe.skipIf(chromiumPath === undefined)("the lab by keyboard alone", () => {
  let browser: TestBrowser;
  let page: Page;

  beforeAll(async () => {
    const [path, started] = await Promise.all([buildLab(), TestBrowser.start()]);
    browser = started;
    page = await browser.open(`${pathToFileURL(path).href}#members=10`);
  });

  afterAll(async () => {
    await browser?.close();
  });

  const press = async (...keys: readonly string[]): Promise<void> => {
    for (const key of keys) await page.keyboard.press(key);
  };

  /** Tabs to an element, asserting that every tab stop on the way has a visible focus ring. */
  const tabTo = async (wanted: string | RegExp, key = "Tab"): Promise<void> => {
    const passed: string[] = [];
    while (passed.length < TABS_LIMIT) {
      await press(key);
      const focus = (await page.evaluate(FOCUS)) as { name: string; isVisible: boolean };
      passed.push(focus.name);
      expect(focus.isVisible, `visible focus on ${focus.name}`).toBe(true);
      if (typeof wanted === "string" ? focus.name === wanted : wanted.test(focus.name)) return;
    }
    throw new Error(`no way to ${String(wanted)}, only to ${passed.join(", ")}`);
  };

  it("forms a cluster without a server and changes the simulation speed", async () => {
    await headline(page, "All 10 members are alive.");
    expect(await page.getByRole("application", { name: "Map of" }).count()).toBe(1);
    await tabTo("Speed");
    await press("ArrowDown", "ArrowDown");
    expect(await page.getByLabel("Speed").inputValue()).toBe("20");
    await tabTo("Reset");
  });

  it("kills and restarts a member from its drawer, then returns focus to the list", async () => {
    await press("l", "End", "Enter");
    const panel = page.getByRole("dialog", { name: "web-6" });
    await panel.waitFor();
    await tabTo("Kill");
    await press("Enter");
    await headline(page, /1 of 10 members has failed: web-6/);

    await press("Enter");
    await headline(page, "All 10 members are alive.");
    await press("Escape");
    await panel.waitFor({ state: "hidden" });
    await page.locator("[data-row]:focus").waitFor();
  });

  it("partitions the members that match a search, then reconnects them", async () => {
    await press("/");
    await page.keyboard.type("dc:virginia");
    await tabTo("Partition");
    await press("Enter");
    await headline(page, /3 of 10 members have failed/);
    await page.getByText("All affected members have the tag dc=virginia").waitFor();

    await press("Escape");
    await page.getByText("All 3 matching:").waitFor({ state: "hidden" });
    await tabTo("Reconnect 3 partitioned");
    await press("Enter");
    await headline(page, "All 10 members are alive.");
  });

  it("pauses and resumes a member", async () => {
    await press("/");
    await page.keyboard.type("web-2");
    await tabTo("Pause");
    await press("Enter");
    await headline(page, /1 of 10 members has failed: web-2/);
    await tabTo("Resume 1 paused", "Shift+Tab");
    await press("Enter");
    await headline(page, "All 10 members are alive.");
    await press("Escape");
  });

  it("advises resuming the observed member if it is paused", async () => {
    await page.evaluate('location.hash = "members=10&member=web-1"');
    await page.getByRole("dialog").getByRole("button", { name: "Pause" }).press("Enter");
    await page.getByText("is paused. Resume it from the simulation bar.").waitFor();

    await page.getByRole("button", { name: "Resume 1 paused" }).press("Enter");
    await page.getByText("This agent was not watching from").waitFor();
    await headline(page, "All 10 members are alive.");
  });

  it("restarts a member after a key rotation, and keeps the cluster when the view changes", async () => {
    await page.evaluate('location.hash = "members=10&panel=keys"');
    await page.getByRole("button", { name: "List the keys" }).press("Enter");
    await page.getByRole("button", { name: "Rotate the key on all members" }).press("Enter");
    await page.getByText("The key was rotated.").waitFor();

    await page.evaluate('location.hash = "members=10&member=web-2"');
    await page.getByRole("button", { name: "Kill" }).press("Enter");
    await headline(page, /1 of 10 members has failed: web-2/);
    await press("Enter");

    await headline(page, "All 10 members are alive.");
    expect(await page.getByLabel("Speed").inputValue()).toBe("20");
    await closePanel(page);
    await page.waitForURL(/#members=10$/);
  });

  it("shows the outcome of a key rotation whose panel was closed meanwhile", async () => {
    const button = (name: string) => page.getByRole("button", { name });
    await page.evaluate('location.hash = "members=10&panel=keys"');
    await button("List the keys").press("Enter");
    await button("Rotate the key").waitFor();
    await button("Stop clock").press("Enter");
    await button("Rotate the key").press("Enter");
    await button("Rotating").waitFor();
    await closePanel(page);

    await button("Start clock").press("Enter");

    const outcome = page.getByRole("main").getByText("The key was rotated.");
    await outcome.waitFor();
    await button("Dismiss").press("Enter");
    await outcome.waitFor({ state: "detached" });
  });

  it("fails a key rotation whose member is killed, and allows another one", async () => {
    const button = (name: string) => page.getByRole("button", { name });
    await page.evaluate('location.hash = "members=10&panel=keys"');
    await button("List the keys").press("Enter");
    await button("Rotate the key").waitFor();
    await button("Stop clock").press("Enter");
    await button("Rotate the key").press("Enter");
    await button("Rotating").waitFor();

    await page.evaluate('location.hash = "members=10&member=web-1"');
    await button("Kill").press("Enter");

    await page.getByText("The rotation did not finish: web-1 was killed.").waitFor();
    await button("Restart 1 killed").press("Enter");
    await button("Start clock").press("Enter");
    await headline(page, "All 10 members are alive.");
    await page.evaluate('location.hash = "members=10&panel=keys"');
    await button("List the keys").press("Enter");
    await button("Rotate the key").press("Enter");
    await page.getByText("The key was rotated.").waitFor();
    await closePanel(page);
  });

  it("pauses the timeline and stops the clock", async () => {
    const held = page.getByRole("region", { name: "Timeline" }).locator("[aria-pressed=true]");
    await press("p");
    await held.waitFor();
    await press("p");
    await held.waitFor({ state: "detached" });
    await tabTo("Stop clock");
    await press("Enter");
    await page.getByRole("button", { name: "Start clock" }).waitFor();
  });

  it("starts a larger cluster", async () => {
    await tabTo("Members");
    await press("ArrowDown");
    await tabTo("Reset with 30");
    await press("Enter");
    await headline(page, "All 30 members are alive.");
  });

  it("applies a size and a seed that are appended to the URL", async () => {
    await page.evaluate('void setTimeout(() => (location.href += "#members=12&seed=7"))');

    await headline(page, "All 12 members are alive.");
    await page.waitForURL(/html#members=12&seed=7$/);
  });

  it("logs no browser errors", () => {
    expect(browser.faults).toEqual([]);
  });
});

describe.skipIf(chromiumPath === undefined)("the lab's default cluster", () => {
  it("detects a failed data centre, and names it", async () => {
    const [path, browser] = await Promise.all([buildLab(), TestBrowser.start()]);
    onTestFinished(() => browser.close());
    // At this height, the screenshot ends below the map.
    const page = await browser.open(pathToFileURL(path).href, { width: 1440, height: 790 });
    await headline(page, "All 100 members are alive.");

    await page.keyboard.press("/");
    await page.keyboard.type("dc:virginia");
    await page.getByText("All 33 matching:").waitFor();
    await page.getByRole("button", { name: "Kill" }).press("Enter");
    await page.getByRole("button", { name: "Restart 33 killed" }).waitFor();
    await page.getByLabel("Speed").selectOption("20");
    await page.getByRole("searchbox").clear();

    await headline(page, /33 of 100 members have failed/);
    await page.getByText("All affected members have the tag dc=virginia").waitFor();
    await page.getByLabel("Speed").selectOption("1");
    await page.evaluate("scrollTo(0, 0)");
    await takeScreenshot(page, "lab.png");
    expect(browser.faults).toEqual([]);
  });
});
