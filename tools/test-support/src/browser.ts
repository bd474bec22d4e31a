/** Drives the system's Chromium with Playwright. */
import { existsSync } from "node:fs";
import { reportMissing } from "./index.ts";
import { chromium, type Browser, type Page } from "playwright-core";

/** The headless shell comes first, because it builds no browser window for each test. */
const places = [
  "/usr/bin/chromium-headless-shell",
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
];

/** The path of the Chromium executable, if it is installed. */
export const chromiumPath: string | undefined = places.find((path) => existsSync(path));
if (chromiumPath === undefined) reportMissing("Chromium (Debian's package chromium)");

/** Console errors that are expected when a test stops a server. */
const EXPECTED = /net::ERR_|Failed to load resource/;

/**
 * Dates each press a minute after the previous one. A test presses faster than a person, so on a
 * fast machine the page would otherwise ignore some presses as repeats.
 */
const SPACE_OUT_PRESSES = `{
  let atMs = 0;
  const date = (press) => Object.defineProperty(press, "timeStamp", { value: (atMs += 60_000) });
  for (const type of ["click", "keydown"]) addEventListener(type, date, { capture: true });
}`;

export class TestBrowser {
  /** Uncaught exceptions and console errors from all pages. */
  readonly faults: string[] = [];
  readonly #browser: Browser;
  readonly #keepsPressTimes: boolean;

  private constructor(browser: Browser, keepsPressTimes: boolean) {
    this.#browser = browser;
    this.#keepsPressTimes = keepsPressTimes;
  }

  /** Set `keepsPressTimes` to test repeated presses. */
  static async start({ keepsPressTimes = false } = {}): Promise<TestBrowser> {
    const args = [
      "--no-sandbox",
      "--disable-background-networking",
      "--no-proxy-server",
      "--host-resolver-rules=MAP serf.test 127.0.0.1",
    ];
    const browser = await chromium.launch({ executablePath: chromiumPath ?? "", args });
    return new TestBrowser(browser, keepsPressTimes);
  }

  async open(url: string, viewport = { width: 1440, height: 900 }): Promise<Page> {
    const page = await (await this.#browser.newContext({ viewport })).newPage();
    page.setDefaultTimeout(30_000);
    page.on("pageerror", (error) => this.faults.push(error.message));
    page.on("console", (message) => {
      if (message.type() !== "error" || EXPECTED.test(message.text())) return;
      this.faults.push(message.text());
    });
    if (!this.#keepsPressTimes) await page.addInitScript(SPACE_OUT_PRESSES);
    await page.goto(url);
    return page;
  }

  async close(): Promise<void> {
    await this.#browser.close();
  }
}

/** Waits for text in the headline or the status lines below it. */
export async function headline(page: Page, text: string | RegExp): Promise<void> {
  await page.locator(".headline > h1, .other-facts").filter({ hasText: text }).waitFor();
}

/** Closes the drawer and waits until it is hidden, so that the next keystroke reaches the page. */
export async function closePanel(page: Page): Promise<void> {
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}
