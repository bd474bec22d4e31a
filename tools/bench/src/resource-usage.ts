/** Reads CPU, memory and network usage from Linux's /proc. */
import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { setTimeout } from "node:timers/promises";

/** The unit of the times in /proc (`USER_HZ` is 100). */
const TICK_MS = 10;

/** The process's total CPU time in milliseconds, including that of threads that have exited. */
export function cpuMs(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, "utf8");
  // utime and stime are fields 12 and 13 after the process name, which may contain spaces.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

/** Resident memory in MiB. */
export function residentMib(pid: number): number {
  return statusMib(pid, "VmRSS");
}

/** Resident anonymous memory in MiB. It excludes the program's code, which processes share. */
export function privateMib(pid: number): number {
  return statusMib(pid, "RssAnon");
}

function statusMib(pid: number, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status)?.[1] ?? Number.NaN) / 1024;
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
