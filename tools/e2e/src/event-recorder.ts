/** Records the RPC event stream of our agent or a HashiCorp Serf agent. */
import { connectRpc, type RpcClient, type RpcEvent } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { type AgentProcess } from "@x/test-support/agent-process";

/** A received user event. The payload is decoded as Latin-1 to preserve arbitrary bytes. */
export interface RecordedEvent {
  readonly name: string;
  readonly payload: string;
}

/** Subscribes to all events of one agent, and stores them until the recorder is disposed. */
export class EventRecorder implements AsyncDisposable {
  readonly agent: AgentProcess;
  readonly client: RpcClient;
  readonly #events: RpcEvent[] = [];

  private constructor(agent: AgentProcess, client: RpcClient) {
    this.agent = agent;
    this.client = client;
  }

  /** Connects and waits for the subscription to be acknowledged, so no later event is missed. */
  static async listen(agent: AgentProcess): Promise<EventRecorder> {
    const client = await connectRpc({ address: agent.rpc });
    const recorder = new EventRecorder(agent, client);
    const stream = client.events("*", { bufferLimit: 100_000 });
    await stream.ready;
    void (async () => {
      try {
        for await (const event of stream) recorder.#events.push(event);
      } catch {
        // Tests may kill the agent. Their assertions will detect any missing events.
      }
    })();
    return recorder;
  }

  get events(): readonly RpcEvent[] {
    return this.#events;
  }

  /** Returns the user events whose names start with `prefix`, in order of arrival. */
  heard(prefix = ""): RecordedEvent[] {
    return this.#events.flatMap((event) =>
      event.kind === "user" && event.name.startsWith(prefix)
        ? [{ name: event.name, payload: Buffer.from(event.payload).toString("latin1") }]
        : [],
    );
  }

  /** Waits for a user event with the given name. */
  async hears(name: string): Promise<void> {
    await until(`${this.agent.node} hears ${name}`, () =>
      this.#events.some((event) => event.kind === "user" && event.name === name),
    );
  }

  /** Returns the named member's tags from this agent's member list. */
  async tagsOf(name: string): Promise<Readonly<Record<string, string>> | undefined> {
    return (await this.client.members()).find((member) => member.name === name)?.tags;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client.close();
  }
}
