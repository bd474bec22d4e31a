/** Processes of `bare-member.cjs`, with a connection to each. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { wait } from "./measure/measurement.ts";
import { cpuMs } from "./process-figures.ts";

const bareMember = fileURLToPath(new URL("bare-member.cjs", import.meta.url));

export class BareCluster {
  readonly #children: ChildProcess[] = [];
  readonly #clients: Socket[] = [];
  readonly #ports: number[] = [];

  /** Starts all at the same time, and waits until each has answered. */
  async start(memberCount: number): Promise<void> {
    await Promise.all(Array.from({ length: memberCount }, () => this.#startOne()));
  }

  /** Processor time of one member so far, in milliseconds. */
  get cpuMs(): number {
    const children = this.#children;
    return children.reduce((sum, { pid = -1 }) => sum + cpuMs(pid), 0) / children.length;
  }

  /**
   * Lets each member send `count` datagrams within `durationMs`.
   *
   * @param joins - whether each first exchanges state with one member, and is then asked once more.
   * @returns the processor time of one member for it.
   */
  async carryOut(durationMs: number, count: number, joins: boolean): Promise<number> {
    const before = this.cpuMs;
    const ports = this.#ports;
    await Promise.all(
      this.#clients.map(async (client, index) => {
        const joinPort = joins && index > 0 ? ports[0] : undefined;
        await ask(client, { ports, count, everyMs: durationMs / count, joinPort });
        if (joins) await ask(client, { count: 0 });
      }),
    );
    await wait(durationMs);
    return this.cpuMs - before;
  }

  close(): void {
    for (const client of this.#clients) client.destroy();
    for (const child of this.#children) child.kill("SIGKILL");
  }

  async #startOne(): Promise<void> {
    const child = spawn(process.execPath, [bareMember], { stdio: ["ignore", "pipe", "inherit"] });
    this.#children.push(child);
    const [line] = (await once(child.stdout, "data")) as [Buffer];
    const [port = 0, clientPort = 0] = String(line).split(" ").map(Number);
    const client = connect(clientPort, "127.0.0.1");
    this.#ports.push(port);
    this.#clients.push(client);
    await ask(client, { count: 0 });
  }
}

async function ask(client: Socket, task: object): Promise<void> {
  client.write(JSON.stringify(task));
  await once(client, "data");
}
