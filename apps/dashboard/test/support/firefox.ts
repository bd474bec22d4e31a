/**
 * Drives the system's Firefox over Marionette, its built-in WebDriver protocol. Playwright supports
 * only its own patched build.
 */
import { EventEmitter, once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programOnPath, waitTimeoutMs } from "@x/test-support";
import { onTestFinished } from "vitest";
import { RunningProgram } from "@x/test-support/running-program";

/** The path of the Firefox executable, if it is installed. */
export const firefoxPath: string | undefined = programOnPath("firefox-esr");

/** Firefox picks a free port, and resolves only `serf.test`, so it contacts no other host. */
const PREFERENCES = {
  "marionette.port": 0,
  "network.dns.disabled": true,
  "network.dns.localDomains": "serf.test",
  "network.proxy.type": 0,
  // Marionette's own listeners would keep every page out of the back/forward cache.
  "docshell.shistory.bfcache.allow_unload_listeners": true,
};

type Reply = readonly [
  type: 1,
  id: number,
  error: Error | null,
  result: { value?: unknown } | null,
];

export class Firefox {
  readonly #socket: Socket;
  readonly #messages = new EventEmitter();

  private constructor(port: number) {
    this.#socket = connect(port, "127.0.0.1");
    this.#socket.on("error", (error) => this.#messages.emit("error", error));
    // A message is `LENGTH:JSON`. Commands are sequential, so only one message is ever in transit.
    let received = "";
    this.#socket.setEncoding("utf8").on("data", (text: string) => {
      received += text;
      const [, length, json = ""] = /^(\d+):(.*)/s.exec(received) ?? [];
      if (Buffer.byteLength(json) !== Number(length)) return;
      received = "";
      this.#messages.emit("message", JSON.parse(json));
    });
  }

  /** Starts Firefox with an empty profile, and stops it when the test ends. */
  static async start(): Promise<Firefox> {
    const profile = mkdtempSync(join(tmpdir(), "serf-firefox-"));
    const lines = Object.entries(PREFERENCES).map(
      ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
    );
    writeFileSync(join(profile, "user.js"), lines.join(""));
    const args = ["--headless", "--marionette", "--no-remote", "--profile", profile];
    const program = new RunningProgram(firefoxPath ?? "", args, { HOME: profile });
    onTestFinished(async () => {
      await program.kill();
      rmSync(profile, { recursive: true, maxRetries: 5 });
    });
    const firefox = new Firefox(Number(await program.sees(/Listening on port (\d+)\s/)));
    onTestFinished(() => void firefox.#socket.destroy());
    await once(firefox.#messages, "message");
    await firefox.command("NewSession", { timeouts: { implicit: waitTimeoutMs } });
    return firefox;
  }

  /** Runs a WebDriver command, such as `Navigate` or `Back`. */
  async command(name: string, parameters: object = {}): Promise<unknown> {
    const json = JSON.stringify([0, 1, `WebDriver:${name}`, parameters]);
    this.#socket.write(`${Buffer.byteLength(json)}:${json}`);
    const [[, , error, result]] = (await once(this.#messages, "message")) as [Reply];
    if (error !== null) throw new Error(`${name} failed: ${error.message}`);
    return result?.value;
  }

  /** Evaluates an expression as one of the page's own scripts would, and awaits its result. */
  evaluate(expression: string): Promise<unknown> {
    return this.command("ExecuteScript", { script: `return ${expression}`, args: [] });
  }

  async click(selector: string): Promise<void> {
    await this.command("ElementClick", { id: await this.#find(selector) });
  }

  async doubleClick(selector: string): Promise<void> {
    const origin = { "element-6066-11e4-a52e-4f735466cecf": await this.#find(selector) };
    const click = ["pointerDown", "pointerUp"].map((type) => ({ type, button: 0 }));
    const actions = [{ type: "pointerMove", x: 0, y: 0, origin }, ...click, ...click];
    await this.command("PerformActions", { actions: [{ type: "pointer", id: "mouse", actions }] });
  }

  async type(selector: string, text: string): Promise<void> {
    await this.command("ElementSendKeys", { id: await this.#find(selector), text });
  }

  async #find(value: string): Promise<unknown> {
    const element = await this.command("FindElement", { using: "css selector", value });
    return Object.values(element as object)[0];
  }
}
