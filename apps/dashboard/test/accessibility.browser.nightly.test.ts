/** Browser tests of WCAG 2.2 AA: axe-core and the keyboard, on every panel. */
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PANEL_KINDS } from "../src/view/side-panels.ts";
import { fieldContrasts, PANEL, violations } from "./support/accessibility.ts";
import { chromiumPath, closePanel, headline, TestBrowser } from "@x/test-support/browser";
import { crowd, FakeGateway } from "./support/fake-gateway.ts";
import { focusOf, tabStops } from "./support/keyboard.ts";

const DESKTOP = { width: 1280, height: 720 };
/** A window of 1280 by 1024 pixels at 400 % zoom. */
const ZOOMED = { width: 320, height: 256 };

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name }).first();
const focusedName = async (page: Page) => (await focusOf(page)).name;

/** For each panel, the steps that fill it with its content. */
const PANELS: Readonly<Record<string, (page: Page) => Promise<unknown>>> = {
  "member=node-0": (page) => button(page, "Drain this member").click(),
  "member=node-1": (page) => button(page, "Mark as left").click(),
  "panel=event": (page) => page.getByLabel("Payload").fill("v42"),
  "panel=query": async (page) => {
    await page.getByText("Filter members").click();
    await page.getByPlaceholder("uptime").fill("uptime");
    await page.keyboard.press("Enter");
    await page.getByText("No reply from").waitFor();
  },
  "panel=keys": async (page) => {
    await button(page, "List the keys").click();
    const json = { detail: "In doubt", assume_keyring: ["go-1"], assume_gone: ["x".repeat(128)] };
    await page.route("**/keys/rotate", (route) => route.fulfill({ status: 409, json }));
    await button(page, "Rotate the key").click();
    await button(page, "Rotate anyway").waitFor();
  },
  "panel=doctor": async (page) => {
    await button(page, "Run the checks").click();
    await page.getByText("serf force-leave node-1").waitFor();
  },
  "panel=log": (page) => page.getByText("no route to host").waitFor(),
  "panel=help": (page) => page.getByText("Status symbols").waitFor(),
};

describe.skipIf(chromiumPath === undefined)("the dashboard's accessibility", () => {
  let browser: TestBrowser;

  beforeAll(async () => {
    browser = await TestBrowser.start();
  });

  afterAll(async () => {
    await browser?.close();
  });

  /** Opens a cluster in which six members have failed. */
  async function open({ viewport = DESKTOP, members = crowd(120) } = {}) {
    const server = await FakeGateway.start(members);
    onTestFinished(() => server.close());
    server.isEncrypted = true;
    server.sendEvent("deploy", "v42");
    server.fail(server.members.slice(1, 7));
    server.log(["2027/01/04 12:00:00 [ERR] agent: no route to host"]);
    const page = await browser.open(server.url, viewport);
    onTestFinished(() => page.context().close());
    await headline(page, "have failed");
    await button(page, "Map (RTT").click();
    await page.getByRole("application").waitFor();
    return { page, server };
  }

  async function showPanel(page: Page, fragment: string): Promise<void> {
    await page.evaluate((hash) => (location.hash = hash), fragment);
    await page.getByRole("dialog").waitFor();
    await PANELS[fragment]?.(page);
  }

  it("knows every panel", () => {
    const fragments = PANEL_KINDS.map((kind) => `panel=${kind}`);
    expect(Object.keys(PANELS)).toEqual(expect.arrayContaining(fragments));
  });

  it.each([
    ["light", DESKTOP],
    ["dark", DESKTOP],
    ["light", ZOOMED],
    ["dark", ZOOMED],
  ] as const)(
    "passes axe-core and shows every tab stop in the %s theme at %j",
    async (colorScheme, viewport) => {
      const { page } = await open({ viewport });
      await page.emulateMedia({ colorScheme });
      const check = async (label: string, part: string): Promise<void> => {
        expect(await violations(page, part), `in ${label}`).toEqual([]);
        const stops = await tabStops(page);
        expect(stops.length, `in ${label}`).toBeGreaterThan(1);
        expect(
          stops.filter(({ isVisible }) => !isVisible),
          `in ${label}`,
        ).toEqual([]);
        expect(Math.min(...(await fieldContrasts(page))), `in ${label}`).toBeGreaterThan(3);
        const overflow = await page
          .locator("html, .drawer-body")
          .evaluateAll((all) => all.map((each) => each.scrollWidth - each.clientWidth));
        expect(Math.max(...overflow), `in ${label}`).toBe(0);
      };

      await page.locator(".timeline summary").first().click();
      await check("the page", "html");
      for (const fragment of Object.keys(PANELS)) {
        await showPanel(page, fragment);
        await check(fragment, PANEL);
        await closePanel(page);
        expect(await focusedName(page), `in ${fragment}`).not.toBe("");
      }
    },
    180_000,
  );

  it("warns in every panel that the data is old, until it is live again", async () => {
    const { page, server } = await open({ viewport: ZOOMED });
    const warning = page.getByRole("dialog").getByText(/^Not live: disconnected since \d/);
    server.agent = "away";
    await headline(page, "Disconnected");

    for (const fragment of Object.keys(PANELS)) {
      await page.evaluate((hash) => (location.hash = hash), fragment);
      await warning.click({ trial: true });
      const body = page.locator(".drawer-body");
      expect(await body.evaluate((each) => getComputedStyle(each).filter)).toBe("grayscale(1)");
      expect(await violations(page, PANEL), `in ${fragment}`).toEqual([]);
    }

    server.agent = "there";
    await warning.waitFor({ state: "detached" });
  });

  it("keeps the table usable beside a panel, and the clicked row in its place", async () => {
    const { page } = await open();
    const row = (name: string) => page.getByRole("row").getByRole("button", { name, exact: true });
    await row("node-2").scrollIntoViewIfNeeded();
    const before = await row("node-2").boundingBox();

    await row("node-2").click();
    await page.getByRole("dialog", { name: "node-2" }).waitFor();
    expect((await row("node-2").boundingBox())?.y).toBeCloseTo(before?.y ?? NaN, -1);
    await row("node-3").click();
    await page.getByRole("dialog", { name: "node-3" }).waitFor();
    await closePanel(page);

    expect(await focusedName(page)).toBe("node-3");
  });

  it("makes an open panel modal when the window gets narrow, and keeps its input", async () => {
    const { page } = await open();
    await page.keyboard.press("e");
    await page.keyboard.type("dep");

    await page.setViewportSize({ width: 800, height: 600 });
    await page.locator("dialog:modal").waitFor();
    await page.keyboard.type("loy");

    expect(await page.getByPlaceholder("deploy").inputValue()).toBe("deploy");
    await page.mouse.click(20, 300);
    await page.getByRole("dialog").waitFor({ state: "detached" });
  });

  it("reaches the rows of a table that has been scrolled", async () => {
    const { page } = await open();
    await page.keyboard.press("l");
    await page.locator(".table-box").evaluate((box) => (box.scrollTop = 3_000));
    await page.locator('[data-row="0"]').waitFor({ state: "detached" });
    expect(await focusedName(page)).toBe("Members");

    await page.keyboard.press("l");
    await page.keyboard.press("ArrowDown");

    expect(await focusOf(page)).toEqual({ name: "node-85", isVisible: true });
  });

  it("scrolls Help with the keyboard", async () => {
    const { page } = await open({ viewport: ZOOMED });
    await page.keyboard.press("?");
    await page.keyboard.press("PageDown");

    const body = page.locator(".drawer-body");
    await expect.poll(() => body.evaluate((each) => each.scrollTop)).toBeGreaterThan(0);
  });

  it("keeps the focus nearby when a pressed button disappears", async () => {
    const tags = Object.fromEntries(
      Array.from({ length: 9 }, (_, index) => [`service.app-${index}`, "80:passing"]),
    );
    const { page } = await open({ members: [...crowd(20), { name: "z", tags, status: "alive" }] });
    const press = async (name: string | RegExp, next: string): Promise<void> => {
      await button(page, name).press("Enter");
      await expect.poll(() => focusedName(page), { message: String(name) }).toBe(next);
    };

    await press("Show all 11 services", "app-6");
    await button(page, "Hide the map").press("Enter");
    await page.locator(".show-map:focus").waitFor();
    await button(page, "Map").press("Enter");
    await page.locator(".map:focus").waitFor();
    await page.getByRole("searchbox").fill("nobody");
    await press("Show all members", "Members");
    for (const [fragment, steps] of Object.entries({
      "member=node-0": ["Drain this member", "Cancel", "Drain this member", "Drain it"],
      "member=node-1": ["Mark as left", "Cancel", "Mark as left", "Mark it as left"],
      "panel=keys": ["List the keys", "Rotate the key"],
      "panel=doctor": ["Run the checks", "Check again"],
    })) {
      await page.evaluate((hash) => (location.hash = hash), fragment);
      for (const name of steps) {
        await button(page, name).press("Enter");
        expect(await page.locator("dialog :focus:not(:disabled)").count(), `after ${name}`).toBe(1);
      }
    }
  });

  it("does not start the doctor on a stray key", async () => {
    const { page } = await open();
    await page.keyboard.press("d");
    await button(page, "Run the checks").waitFor();
    await page.waitForResponse(/changes/);

    expect(await button(page, "Run the checks").count()).toBe(1);
  });

  it.each(["available", "blocked"])("turns the shortcuts off if storage is %s", async (storage) => {
    const { page } = await open();
    if (storage === "blocked") {
      await page.addInitScript(`for (const name of ["localStorage", "sessionStorage"])
        Object.defineProperty(window, name, { get() { throw new Error("access is denied"); } })`);
      await page.reload();
      await headline(page, "have failed");
    }

    await page.keyboard.press("?");
    await page.getByLabel("Use single-key shortcuts").uncheck();
    await closePanel(page);
    if (storage === "available") await page.reload();
    await headline(page, "have failed");
    await button(page, "Help").focus();
    for (const key of "deqkg?/mlp") await page.keyboard.press(key);

    expect(await focusedName(page)).toBe("Help");
    await page.keyboard.press("Enter");
    await page.getByLabel("Use single-key shortcuts").check();
    await closePanel(page);
    await page.keyboard.press("g");
    await page.getByRole("dialog", { name: "Log" }).waitFor();
  });

  it("logs no browser errors", () => {
    expect(browser.faults).toEqual([]);
  });
});
