/** Browser tests of the actions: repeated presses, names and keys, against a fake gateway. */
import type { Locator, Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { chromiumPath, closePanel, TestBrowser } from "@x/test-support/browser";
import { crowd, FakeGateway } from "./support/fake-gateway.ts";

const FORMS = [
  ["event", "Sent to 3 members."],
  ["query", "acknowledged."],
] as const;

/** Presses with given timestamps, so that a busy machine cannot stretch the gaps between them. */
async function inputOf(page: Page) {
  const session = await page.context().newCDPSession(page);
  const startMs = Date.now();
  const at = (ms: number) => ({ timestamp: (startMs + ms) / 1_000 });
  return {
    enter: async (ms: number, autoRepeat = false): Promise<void> => {
      const key = { key: "Enter", windowsVirtualKeyCode: 13, autoRepeat, ...at(ms) };
      await session.send("Input.dispatchKeyEvent", { ...key, type: "keyDown", text: "\r" });
      await session.send("Input.dispatchKeyEvent", { ...key, type: "keyUp" });
    },
    /** A `clickCount` of 1 is a tap, or a click that is too slow for a double click. */
    tap: async (target: Locator | Point, ms: number, clickCount = 1): Promise<void> => {
      const point = "x" in target ? target : await pointOf(target);
      const press = { ...point, button: "left", clickCount, ...at(ms) } as const;
      for (const type of ["mousePressed", "mouseReleased"] as const)
        await session.send("Input.dispatchMouseEvent", { ...press, type });
    },
  };
}

type Point = Readonly<Record<"x" | "y", number>>;

function pointOf(target: Locator): Promise<Point> {
  return target.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: x + width / 2, y: y + height / 2 };
  });
}

const keysOf = (key: string) => ({ json: { keys: { [key]: 3 }, members: 3, responses: 3 } });

describe.skipIf(chromiumPath === undefined)("the dashboard's actions", () => {
  let browser: TestBrowser;

  beforeAll(async () => {
    browser = await TestBrowser.start({ keepsPressTimes: true });
  });

  afterAll(async () => {
    await browser?.close();
  });

  async function open(fragment: string) {
    const server = await FakeGateway.start(crowd(3));
    server.isEncrypted = true;
    onTestFinished(() => server.close());
    const page = await browser.open(`${server.url}#${fragment}`);
    onTestFinished(() => page.context().close());
    const panel = page.getByRole("dialog");
    await panel.waitFor();
    const bodies: unknown[] = [];
    page.on("request", (request) => {
      if (request.method() !== "GET") bodies.push(request.postDataJSON());
    });
    /** Returns the bodies of all changes so far. The next poll shows that none is under way. */
    const sent = () => page.waitForRequest(/changes/).then(() => bodies);
    const button = (name: string) => page.getByRole("button", { name });
    return { page, panel, sent, button, ...(await inputOf(page)) };
  }

  it.each(FORMS)("sends an unchanged %s at most once a second", async (kind, result) => {
    const { page, panel, sent, enter, tap } = await open(`panel=${kind}`);
    const submit = panel.locator("[type=submit]");
    const name = page.getByLabel("Name", { exact: true });
    await page.keyboard.type("a");

    for (const press of [
      () => enter(0),
      () => enter(200),
      () => tap(submit, 900),
      () => tap(submit, 1_100),
      () => tap(submit, 1_600),
      () => tap(submit, 3_000, 2),
      () => enter(5_000, true),
      () => name.fill("b").then(() => enter(6_000)),
      () => page.keyboard.type("c").then(() => enter(6_100)),
    ]) {
      await press();
      await panel.getByText(result).waitFor();
    }

    expect(await sent()).toMatchObject(["a", "a", "b", "bc"].map((name) => ({ name })));
  });

  it.each(FORMS)("trims the name of the %s, and sends no blank one", async (kind, result) => {
    const { page, panel, sent } = await open(`panel=${kind}`);

    for (const name of ["", " \u00A0 ", " two words "]) {
      await panel.getByLabel("Name", { exact: true }).fill(name);
      await page.keyboard.press("Enter");
    }

    await panel.getByText(result).waitFor();
    expect(await sent()).toMatchObject([{ name: "two words" }]);
  });

  it.each(FORMS)("clears the %s's result when the input changes", async (kind, result) => {
    const { page, panel, enter } = await open(`panel=${kind}`);
    await page.keyboard.type("a");
    await enter(0);
    await panel.getByText(result).waitFor();

    await page.keyboard.type("b");

    await panel.getByText(result).waitFor({ state: "detached" });
  });

  it("shows no success under a name that was typed after the event was sent", async () => {
    const { page, panel, enter } = await open("panel=event");
    await page.evaluate(`{
      const { fetch } = window;
      const held = new Promise((resolve) => (window.release = resolve));
      window.fetch = (url, init) =>
        init.method === "POST" ? held.then(() => fetch(url, init)) : fetch(url, init);
    }`);
    await page.keyboard.type("a");
    await enter(0);
    await panel.getByText("Working").waitFor();

    await page.keyboard.type("b");
    await page.evaluate("release()");

    await expect.poll(() => panel.locator("[role=status]").textContent()).toBe("");
  });

  it.each([
    ["event", "Send event", "Sent to 3 members."],
    ["query", "Send query", "acknowledged."],
    ["doctor", /Run the checks|Check again/, "1 problem:"],
    ["keys", "List", "Listed at"],
    ["keys", "Rotate the key", "The key was rotated."],
  ])("clears results in the %s panel (%s) with their connection", async (kind, name, result) => {
    const { page, panel, tap } = await open(`panel=${kind}`);
    const button = panel.getByRole("button", { name });
    if (kind === "event" || kind === "query") await page.keyboard.type("a");
    if (name === "Rotate the key") await tap(panel.getByRole("button", { name: "List" }), 0);
    await tap(button, 2_000);
    await panel.getByText(result).waitFor();

    await page.route("**/v1/**", (route) => route.abort());
    await panel.getByText(result).waitFor({ state: "detached" });
    // The button for a rotation has gone with the list of keys.
    if (name === "Rotate the key") return;
    await tap(button, 4_000);
    const failure = panel.getByText("The agent is not responding");
    await failure.waitFor();
    await page.unrouteAll();

    await failure.waitFor({ state: "detached" });
  });

  it("has room for 'not responding' on a laptop and on a phone", async () => {
    const { page } = await open("panel=help");
    await page.route("**/changes*", async (route) => {
      const body = await (await route.fetch()).text();
      await route.fulfill({
        body: body.replaceAll('"condition":"alive"', '"condition":"suspect"'),
      });
    });
    await closePanel(page);
    await page.reload();
    const label = page.locator("td.column-status .condition-suspect").first();

    for (const width of [1_280, 375]) {
      await page.setViewportSize({ width, height: 800 });
      const [text, cell] = [await label.boundingBox(), await label.locator("..").boundingBox()];
      expect(text?.height).toBeLessThan(30);
      expect(text?.width).toBeLessThanOrEqual((cell?.width ?? 0) - 20);
    }
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });

  it("does not take a second Enter for the confirmation of a drain", async () => {
    const { panel, sent, button, enter } = await open("member=node-0");
    await button("Drain this member").focus();

    await enter(0);
    await enter(200);

    expect(await sent()).toEqual([]);
    await enter(1_100);
    await panel.getByRole("form").waitFor({ state: "detached" });
    expect(await sent()).toHaveLength(1);
  });

  it.each([1, 2])(
    "ignores a second press, with click count %i, on what replaces 'Drain it'",
    async (clickCount) => {
      const { page, panel, button, tap } = await open("member=node-0");
      await tap(button("Drain this member"), 0);
      const point = await pointOf(button("Drain it"));
      await tap(point, 2_000);
      // What moves under the pointer depends on the layout, so put a link there.
      const link = panel.locator(".near").getByRole("button", { name: "node-1" });
      await link.evaluate(({ style }, { x, y }) => {
        Object.assign(style, { position: "fixed", left: `${x - 20}px`, top: `${y - 10}px` });
      }, point);

      await tap({ x: point.x + 5, y: point.y }, 2_400, clickCount);

      expect(await panel.getByRole("heading").first().innerText()).toBe("node-0");
      await tap(point, 3_100);
      await page.getByRole("dialog", { name: "node-1" }).waitFor();
    },
  );

  it("rotates once for two taps, even if the first rotation has ended", async () => {
    const { page, sent, button, tap } = await open("panel=keys");
    await tap(button("List the keys"), 0);

    await tap(button("Rotate the key"), 2_000);
    await page.getByText("The key was rotated.").waitFor();
    await tap(button("Rotate the key"), 2_500);

    expect(await sent()).toHaveLength(1);
  });

  it("vouches for exactly the names shown, and asks again if others come up", async () => {
    const { page, sent, button, tap } = await open("panel=keys");
    const refusals = [
      { assume_keyring: ["go, 1"], assume_gone: ["web-*"] },
      { assume_keyring: [], assume_gone: ["a\\b"] },
    ];
    await page.route("**/keys/rotate", (route) => {
      const open = refusals.shift();
      return open
        ? route.fulfill({ status: 409, json: { detail: "", ...open } })
        : route.continue();
    });
    const shown = () => page.getByRole("alert").getByRole("listitem").allInnerTexts();
    await tap(button("List the keys"), 0);
    await tap(button("Rotate the key"), 2_000);
    await expect.poll(shown).toEqual(["go, 1", "web-*"]);

    await tap(button("Rotate anyway"), 4_000);
    await page.getByText("because more members could be locked out").waitFor();
    expect(await shown()).toEqual(["go, 1", "web-*", "a\\b"]);
    await tap(button("Rotate anyway"), 4_200, 2);
    expect(await sent()).toHaveLength(2);
    await tap(button("Rotate anyway"), 6_000);

    await page.getByText("The key was rotated.").waitFor();
    expect(await sent()).toEqual([
      { assume_keyring: [], assume_gone: [] },
      { assume_keyring: ["go, 1"], assume_gone: ["web-\\*"] },
      { assume_keyring: ["go, 1"], assume_gone: ["web-\\*", "a\\\\b"] },
    ]);
  });

  it("asks on the page if the panel was closed, and ignores a double click there too", async () => {
    const { page, sent, button, tap } = await open("panel=keys");
    const held: Route[] = [];
    await page.route("**/keys/rotate", (route) => void held.push(route));
    await tap(button("List the keys"), 0);
    await tap(button("Rotate the key"), 2_000);
    await closePanel(page);
    await page.getByText("Rotating the key …").waitFor();
    await expect.poll(() => held.length).toBe(1);

    const json = { detail: "", assume_keyring: [], assume_gone: ["db"] };
    await held[0]?.fulfill({ status: 409, json });
    await tap(button("Rotate anyway"), 4_000, 2);

    expect(await sent()).toHaveLength(1);
    await tap(button("Rotate anyway"), 6_000);
    expect((await sent())[1]).toEqual({ assume_keyring: [], assume_gone: ["db"] });
  });

  it("lists the keys again on request and after a rotation, and says when", async () => {
    const { page, panel, button, tap } = await open("panel=keys");
    const held: Route[] = [];
    await page.route("**/v1/keys", (route) => void held.push(route));
    const request = (index: number) => expect.poll(() => held[index]).toBeDefined();
    await tap(button("List the keys"), 0);
    await request(0);
    await held[0]?.fulfill(keysOf("old"));
    await panel.getByText(/^Listed at .*\d\d:\d\d:\d\d\.$/).waitFor();
    expect(await panel.getByRole("button", { name: "Copy" }).count()).toBe(0);

    await tap(button("List again"), 2_000);
    await request(1);
    await tap(button("Rotate the key"), 4_000);
    await request(2);
    await held[2]?.fulfill(keysOf("new"));
    await panel.getByText("new…").waitFor();
    await held[1]?.fulfill(keysOf("old"));

    await page.waitForRequest(/changes/);
    expect(await panel.getByRole("listitem").innerText()).toContain("new…");
  });

  it("shows that a second wrong token was checked, and rejected too", async () => {
    const server = await FakeGateway.start(crowd(3), "secret");
    onTestFinished(() => server.close());
    const page = await browser.open(server.url);
    onTestFinished(() => page.context().close());
    await page.getByLabel("Token").fill("wrong");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").waitFor();
    const rejection = Promise.withResolvers<void>();
    server.rejection = rejection.promise;

    await page.keyboard.type("worse\n");

    await page.getByRole("button", { name: "Checking" }).waitFor();
    expect(await page.getByRole("alert").count()).toBe(0);
    rejection.resolve();
    await page.getByRole("alert").waitFor();
    expect(await page.getByLabel("Token").inputValue()).toBe("worse");
  });

  it("logs no browser errors", () => {
    expect(browser.faults).toEqual([]);
  });
});
