/**
 * Checks the files and limits of the agent's process, which the network does not show.
 *
 * Source: proc(5), socket(7), arp(7).
 */
import { readdir, readFile, readlink } from "node:fs/promises";
import { resolve } from "node:path";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import { type OtherWriter, type WriteFault, writeFault } from "../config/written-file.ts";
import type { Examination } from "./examination.ts";
import type { Finding } from "./finding.ts";
import { remedy } from "./remedies.ts";
import { shellWord, shown } from "./wording.ts";

/** The process of an agent. */
export interface AgentProcess {
  readonly pid: number;
  readonly userId: number;
  readonly config: CompleteAgentConfig;
  /** Absent if it is this process. */
  readonly writer?: OtherWriter;
}

/** What the checks of the machine have found. */
export interface HostFindings {
  readonly findings: readonly Finding[];
  readonly unchecked: readonly string[];
}

type HostFinding = Omit<Finding, "member">;
type Cluster = Pick<Examination, "self" | "members">;

/** The fraction of allowed open files above which a problem is reported. */
const OPEN_FILES_SHARE = 0.8;
/** With a lower limit, there is no room for the connections of a busy cluster. */
const LEAST_OPEN_FILES = 256;
/** Both programs ask for this buffer, and get at most `rmem_max`. Source: behaviour specification §14. */
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;

/**
 * Begins to watch the process, to see what it loses during an examination.
 *
 * @returns a function that makes the checks at its end. It never rejects.
 */
export async function watchHost(
  agent: AgentProcess,
): Promise<(cluster: Cluster) => Promise<HostFindings>> {
  // If it cannot be read, the second reading says so.
  const before = await readDrops(agent).catch(() => new Map<number, number>());
  return async ({ self, members }) => {
    const checks: readonly (readonly [string, () => Promise<readonly HostFinding[]>])[] = [
      ["The agent's files", () => fileFindings(agent)],
      ["The limit of open files", () => openFileFindings(agent)],
      ["Packets that the system drops", () => dropFindings(agent, self.port, before)],
      [
        "The size of the table of neighbours",
        () => neighbourFindings(members.length, self.address),
      ],
    ];
    const findings: Finding[] = [];
    const unchecked: string[] = [];
    for (const [what, check] of checks) {
      try {
        findings.push(...(await check()).map((finding) => ({ ...finding, member: self.name })));
      } catch (error) {
        unchecked.push(`${what}: ${(error as Error).message}.`);
      }
    }
    return { findings, unchecked };
  };
}

async function fileFindings(agent: AgentProcess): Promise<readonly HostFinding[]> {
  const { config, pid, writer } = agent;
  const findings: HostFinding[] = [];
  for (const given of [config.snapshotPath, config.tagsFile, config.keyringFile]) {
    if (given === "") continue;
    const path =
      writer === undefined ? resolve(given) : resolve(await readlink(`/proc/${pid}/cwd`), given);
    const fault = await writeFault(path, writer);
    if (fault === undefined) continue;
    findings.push({
      kind: "file-not-writable",
      problem: `The agent cannot write ${shown(path)}.`,
      evidence: `For user ${agent.userId} and ${shown(fault.place)}, the system says: ${fault.text}.`,
      fix: fileRemedy(agent, fault),
    });
  }
  return findings;
}

function fileRemedy({ pid, userId }: AgentProcess, { kind, place }: WriteFault): string {
  // The agent may have mounts of its own. This way to its files works from outside of them too.
  const path = shellWord(process.platform === "linux" ? `/proc/${pid}/root${place}` : place);
  switch (kind) {
    case "no-folder":
      return remedy(`install -d -o ${userId} ${path}`, "here");
    case "denied":
      return remedy([`chown ${userId} ${path}`, `chmod u+w ${path}`], "here");
    case "no-file":
      return remedy(`ls -ld ${path}`, "here: remove it, or give the agent another path");
    case "full":
      return remedy(`df -h ${path}`, "here: make room on that disk");
    case "read-only":
      return remedy(
        `findmnt --task ${pid} --target ${shellWord(place)}`,
        "here: mount it writable, or add it to ReadWritePaths of the systemd unit",
      );
  }
}

async function openFileFindings({ pid }: AgentProcess): Promise<readonly HostFinding[]> {
  const soft = /^Max open files\s+(\d+)/m.exec(await readFile(`/proc/${pid}/limits`, "utf8"))?.[1];
  const limit = Number(soft ?? Infinity);
  const openCount = (await readdir(`/proc/${pid}/fd`)).length;
  if (limit >= LEAST_OPEN_FILES && openCount <= limit * OPEN_FILES_SHARE) return [];
  const wanted = Math.max(4_096, 4 * limit);
  return [
    {
      kind: "system-limit",
      problem: "The agent may open too few files: each connection is one.",
      evidence: `${openCount} are open, and ${limit} are allowed.`,
      fix: remedy(
        `prlimit --pid ${pid} --nofile=${wanted}`,
        `here; and LimitNOFILE=${wanted} in its systemd unit`,
      ),
    },
  ];
}

/** How many datagrams the system has dropped for each UDP port, since its socket was opened. */
async function readDrops({ pid }: AgentProcess): Promise<ReadonlyMap<number, number>> {
  const drops = new Map<number, number>();
  const tables = [
    await readFile(`/proc/${pid}/net/udp`, "utf8"),
    // A system without IPv6 does not have it.
    await readFile(`/proc/${pid}/net/udp6`, "utf8").catch(() => ""),
  ];
  for (const line of tables.flatMap((table) => table.trim().split("\n").slice(1))) {
    const fields = line.trim().split(/\s+/);
    const port = Number.parseInt(fields[1]?.split(":")[1] ?? "", 16);
    drops.set(port, (drops.get(port) ?? 0) + Number(fields.at(-1)));
  }
  return drops;
}

async function dropFindings(
  agent: AgentProcess,
  port: number,
  before: ReadonlyMap<number, number>,
): Promise<readonly HostFinding[]> {
  const now = (await readDrops(agent)).get(port) ?? 0;
  const droppedCount = now - (before.get(port) ?? now);
  if (droppedCount <= 0) return [];
  return [dropFinding(droppedCount, await readSetting("net.core.rmem_max"))];
}

/** @param maxBytes - `net.core.rmem_max`, if it is known. */
export function dropFinding(droppedCount: number, maxBytes: number | undefined): HostFinding {
  const isEnough = maxBytes !== undefined && maxBytes >= RECEIVE_BUFFER_BYTES;
  return {
    kind: "system-limit",
    problem: "The system drops UDP packets, since the agent does not read them in time.",
    evidence: `${droppedCount} were dropped at its socket during this examination.`,
    fix: isEnough
      ? remedy(
          "top",
          "here: look for a busy processor; if rmem_max was raised after the agent's start, restart it",
        )
      : remedy(
          `sysctl -w net.core.rmem_max=${RECEIVE_BUFFER_BYTES}`,
          "here, then restart the agent",
        ),
  };
}

/** Linux allows at least this many neighbours unless somebody has lowered it. */
const USUAL_NEIGHBOUR_LIMIT = 1_024;

async function neighbourFindings(
  memberCount: number,
  address: string,
): Promise<readonly HostFinding[]> {
  const name = `net.${address.includes(":") ? "ipv6" : "ipv4"}.neigh.default.gc_thresh3`;
  const limit = await readSetting(name);
  if (limit === undefined && memberCount > USUAL_NEIGHBOUR_LIMIT)
    throw new Error(`${name} cannot be read here`);
  if (limit === undefined || limit >= memberCount) return [];
  return [
    {
      kind: "system-limit",
      problem: "The system remembers fewer machines of its network than the cluster has members.",
      evidence: `gc_thresh3 is ${limit}, and the cluster has ${memberCount} members.`,
      fix: remedy(`sysctl -w ${name}=${memberCount * 4}`, "here"),
    },
  ];
}

/** @returns `undefined` where the system does not show it, as in containers. */
function readSetting(name: string): Promise<number | undefined> {
  return readFile(`/proc/sys/${name.replaceAll(".", "/")}`, "utf8").then(Number, () => undefined);
}
