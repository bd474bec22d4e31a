/** Measures a process from outside, through Linux's `/proc`. */
import { readdirSync, readFileSync } from "node:fs";

/** The resources that the kernel attributes to a process. */
export interface KernelUsage {
  /** Anonymous memory, including swapped pages. Unlike RSS, it does not vary with the page cache. */
  readonly privateMiB: number;
  readonly rssMiB: number;
  readonly descriptors: number;
  readonly threads: number;
}

/** @throws {Error} if the process has exited. */
export function kernelUsage(pid: number): KernelUsage {
  const status = readFileSync(`/proc/${pid}/status`, "latin1");
  const field = (name: string): number => {
    const value = new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1];
    if (value === undefined)
      throw new Error(`process ${pid} has exited: its status has no ${name}`);
    return Number(value);
  };
  return {
    privateMiB: (field("RssAnon") + field("VmSwap")) / 1_024,
    rssMiB: field("VmRSS") / 1_024,
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
    threads: field("Threads"),
  };
}
