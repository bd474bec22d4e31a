/** A short tour of the dashboard in Firefox, over plain HTTP. */
import { describe, expect, it, onTestFinished } from "vitest";
import { crowd, FakeGateway } from "./support/fake-gateway.ts";
import { Firefox, firefoxPath } from "./support/firefox.ts";

/** WebDriver's codes for these keys. */
const [ENTER, CONTROL, HOME] = ["\uE007", "\uE009", "\uE011"];
/** Holds back the response to the next poll until the user leaves the page. */
const HOLD_POLL = `new Promise((held) => {
  const original = window.fetch.bind(window);
  window.fetch = async (url, options) => {
    const response = await original(url, options);
    if (!String(url).includes("changes")) return response;
    window.fetch = original;
    held();
    await new Promise((left) => window.addEventListener("pagehide", left));
    return response;
  };
})`;

describe.skipIf(firefoxPath === undefined)("the dashboard in Firefox", () => {
  it("opens a link, copies a command, and keeps updating after Back", async () => {
    const server = await FakeGateway.start(crowd(5), "secret");
    onTestFinished(() => server.close());
    const firefox = await Firefox.start();
    const text = () => firefox.evaluate("document.body.innerText");

    await firefox.command("Navigate", { url: `${server.insecureUrl}#member=node-1` });
    await firefox.type("input:focus", `secret${ENTER}`);
    await expect.poll(text).toContain("All 5 members are alive.");
    await expect.poll(text).toContain("Nearest members");
    await firefox.click(".drawer .close");

    expect(await firefox.evaluate("window.isSecureContext")).toBe(false);
    await firefox.click(".copy");
    await firefox.type("[type=search]", `${CONTROL}v`);
    await expect.poll(text).toContain("No members match serf members.");

    await firefox.evaluate(HOLD_POLL);
    await firefox.command("Navigate", { url: `${server.insecureUrl}icon.svg` });
    server.fail(server.members.slice(1, 2));
    await firefox.command("Back");
    await expect.poll(text).toContain("1 of 5 members has failed");
  });

  it("sends only what was asked for, undoes clicks on Back, and signs out", async () => {
    const server = await FakeGateway.start(crowd(5), "secret");
    onTestFinished(() => server.close());
    const firefox = await Firefox.start();
    const text = () => firefox.evaluate("document.body.innerText");
    const hash = () => firefox.evaluate("location.hash");
    await firefox.command("Navigate", { url: `${server.insecureUrl}#panel=query` });
    await firefox.type("input:focus", `secret${ENTER}`);

    await firefox.type("[placeholder=uptime]", "restart");
    await firefox.click(".drawer summary");
    await firefox.type("[placeholder='role=web']", `=web${ENTER}`);
    await expect.poll(text).toContain("The query was not sent.");
    await firefox.type("[placeholder='role=web']", `${HOME}role`);
    await firefox.doubleClick(".drawer [type=submit]");
    await expect.poll(text).toContain("up 3 days");
    await firefox.click(".drawer .close");

    server.fail(server.members.slice(1, 3));
    server.join(server.members.slice(1, 3));
    await expect.poll(text).toMatch(/2 members recovered[^]*2 members failed/);
    expect(server.sentCount).toBe(1);

    await firefox.click(".chip");
    await firefox.click("[data-row]");
    await firefox.click(".near .link");
    await firefox.command("Back");
    await expect.poll(hash).toBe("#search=is:alive&member=node-0");
    await firefox.click(".drawer .close");
    await expect.poll(hash).toBe("#search=is:alive");
    await firefox.command("Back");
    await expect
      .poll(() => firefox.evaluate("document.querySelector('[type=search]').value"))
      .toBe("");

    await firefox.click(".top-bar .link");
    await firefox.click("[type=password]");
    expect(await firefox.evaluate("sessionStorage.getItem('serf-rpc-key')")).toBeNull();
  });
});
