import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, it } from "vitest";
import { cpuMs } from "../src/resource-usage.ts";

it.runIf(process.platform === "linux")(
  "counts the CPU time of a thread that has exited",
  async () => {
    const beforeMs = cpuMs(process.pid);
    const spin = `const total = ({ user, system } = process.cpuUsage()) => user + system;
    for (const end = total() + 200_000; total() < end; );`;

    await once(new Worker(spin, { eval: true }), "exit");

    expect(cpuMs(process.pid) - beforeMs).toBeGreaterThanOrEqual(180);
  },
);
