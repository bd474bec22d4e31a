/**
 * Reads CPU, memory and network usage from Linux's /proc.
 *
 * CPU time comes from `schedstat`, which has nanosecond resolution. The usual counters in `stat`
 * count clock ticks, which are too coarse for an agent that runs for only microseconds at a time.
 */
import { readdirSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { setTimeout } from "node:timers/promises";

/** Total CPU time of the process's live threads, in milliseconds. */
export function cpuMs(pid: number): number {
  let totalNs = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      const text = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8");
      totalNs += Number(text.split(" ")[0]);
    } catch {
      // The thread exited after the directory was listed.
    }
  }
  return totalNs / 1e6;
}

/** Resident memory in MiB. */
export function residentMib(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1] ?? Number.NaN) / 1024;
}

/** Samples system-wide CPU usage for two seconds. */
export async function busyPercent(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [beforeMs, startMs] = [idleMs(), performance.now()];
  await setTimeout(2_000);
  const allMs = (performance.now() - startMs) * cpus().length;
  return Math.max(0, Math.round(100 * (1 - (idleMs() - beforeMs) / allMs)));
}

/**
 * Returns two running totals for this network namespace: the UDP packets received, and the bytes
 * received over IP (including TCP).
 */
export function networkCounters(): { readonly datagrams: number; readonly octets: number } {
  return {
    datagrams: counter("/proc/net/snmp", "Udp", "InDatagrams"),
    octets: counter("/proc/net/netstat", "IpExt", "InOctets"),
  };
}

function counter(file: string, group: string, name: string): number {
  const [names = [], values = []] = readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line.startsWith(`${group}:`))
    .map((line) => line.split(" "));
  return Number(values[names.indexOf(name)]);
}
