/** Drives the system's Chromium with Playwright. */
import { existsSync } from "node:fs";
import { reportMissing } from "@x/test-support";
import { chromium, type Browser, type Page } from "playwright-core";

const places = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"];

/** The path of the Chromium executable, if it is installed. */
export const chromiumPath: string | undefined = places.find((path) => existsSync(path));
if (chromiumPath === undefined) reportMissing("Chromium (Debian's package chromium)");

/** Console errors that are expected when a test stops a server. */
const EXPECTED = /net::ERR_|Failed to load resource/;

export class TestBrowser {
  /** Uncaught exceptions and console errors from all pages. */
  readonly faults: string[] = [];
  readonly #browser: Browser;

  private constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async start(): Promise<TestBrowser> {
    const args = [
      "--no-sandbox",
      "--disable-background-networking",
      "--no-proxy-server",
      "--host-resolver-rules=MAP serf.test 127.0.0.1",
    ];
    return new TestBrowser(await chromium.launch({ executablePath: chromiumPath ?? "", args }));
  }

  async open(url: string, viewport = { width: 1440, height: 900 }): Promise<Page> {
    const page = await (await this.#browser.newContext({ viewport })).newPage();
    page.setDefaultTimeout(30_000);
    page.on("pageerror", (error) => this.faults.push(error.message));
    page.on("console", (message) => {
      if (message.type() !== "error" || EXPECTED.test(message.text())) return;
      this.faults.push(message.text());
    });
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
