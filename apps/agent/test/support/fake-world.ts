import type { AgentWorld } from "../../src/agent-world.ts";

/** A fake process environment for the agent. It captures output and lets tests send signals. */
export class FakeWorld implements AgentWorld {
  readonly usage = "Usage: serf agent [options]";
  stdout = "";
  stderr = "";
  #handler: (signal: NodeJS.Signals) => void = () => {};

  writeOut(text: string): void {
    this.stdout += text;
  }

  writeErr(text: string): void {
    this.stderr += text;
  }

  onSignal(handler: (signal: NodeJS.Signals) => void): () => void {
    this.#handler = handler;
    return () => {};
  }

  send(signal: NodeJS.Signals): void {
    this.#handler(signal);
  }

  async prints(text: string): Promise<void> {
    const deadline = performance.now() + 20_000;
    while (!(this.stdout + this.stderr).includes(text)) {
      if (performance.now() > deadline) {
        throw new Error(`waited in vain for ${text}; so far:\n${this.stdout}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  }
}
