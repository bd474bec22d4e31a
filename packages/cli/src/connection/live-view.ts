/** The screen of `serf top` and `serf members -watch`, on which old data never looks live. */
import { stripVTControlCharacters } from "node:util";
import type { RpcClient } from "@x/agent/rpc-client";
import { watchAgent } from "./agent-watch.ts";
import type { Terminal } from "../terminal.ts";
import { LiveDisplay, paint } from "../format/live-display.ts";

/** Renders a view. The last line says how to exit. */
export type Render = (view: { readonly isOutdated: boolean }) => readonly string[];

/** Formats the local time of day, for example `14:05:09`. */
export function clockText(time: Date): string {
  return time.toTimeString().slice(0, 8);
}

/** Shows the latest view, and marks it as outdated while the agent does not respond. */
export class LiveView implements Disposable {
  readonly #terminal: Terminal;
  readonly #display: LiveDisplay;
  readonly #watch: Disposable;
  #render: Render;
  #silentSince: Date | undefined;

  /** @param exitHint - shown if the agent hangs before the first view. */
  constructor(client: RpcClient, terminal: Terminal, exitHint: string) {
    this.#terminal = terminal;
    this.#display = new LiveDisplay(terminal);
    this.#render = () => [paint(terminal, "faint", exitHint)];
    const noteSilence = (since?: Date): void => {
      this.#silentSince = since;
      this.show(this.#render);
    };
    this.#watch = watchAgent(client, { onSilent: noteSilence, onRecovery: noteSilence });
  }

  show(render: Render): void {
    this.#render = render;
    const since = this.#silentSince;
    if (since === undefined) return this.#display.show(render({ isOutdated: false }));
    const notice = `The agent has not responded since ${clockText(since)}. This view is outdated.`;
    this.#display.show([
      paint(this.#terminal, "bad", notice),
      ...render({ isOutdated: true }).map((line) =>
        paint(this.#terminal, "faint", stripVTControlCharacters(line)),
      ),
    ]);
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }
}
