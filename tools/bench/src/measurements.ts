/** All measurements, in the order of the table. */
import { runCommand } from "../../interop/src/agent-process.ts";
import type { Program } from "../../interop/src/programs.ts";
import { beside } from "./measure/beside-node.ts";
import { carried } from "./measure/carried.ts";
import { crash } from "./measure/crash.ts";
import { knownMembers } from "./measure/known-members.ts";
import { leave } from "./measure/leave.ts";
import { load } from "./measure/load.ts";
import { encrypted, type Measurement } from "./measure/measurement.ts";
import { memberCalls } from "./measure/member-calls.ts";
import { flood } from "./measure/flood.ts";
import { joined } from "./measure/joined.ts";
import { joinCrowd, joinStorm } from "./measure/one-process.ts";
import { oneFile } from "./measure/one-file.ts";
import { restart } from "./measure/restart.ts";
import { mixedSpread, spread } from "./measure/spread.ts";
import { start } from "./measure/start.ts";
import { statsCalls } from "./measure/stats-calls.ts";
import { laterEvents, steadyEvents } from "./measure/steady-events.ts";
import { throughCrash } from "./measure/through-crash.ts";
import { upkeep } from "./measure/upkeep.ts";

const spread16 = spread({ memberCount: 16, events: 60, queries: 60, tagUpdates: 12 });
const spread40 = spread({ memberCount: 40, events: 50, queries: 60, tagUpdates: 10 });
const spread100 = spread({ memberCount: 100, events: 40 });
const plain: readonly Measurement[] = [
  joined(16),
  spread16,
  mixedSpread,
  joined(40),
  spread40,
  spread100,
  restart,
  leave,
  crash("lan"),
  crash("local"),
  carried,
  throughCrash,
  joinCrowd,
  joinStorm,
  start,
  load,
  flood,
  memberCalls,
  statsCalls,
  steadyEvents,
  laterEvents,
  upkeep(16),
  upkeep(40),
  knownMembers,
];

export const measurements: readonly Measurement[] = [
  ...plain,
  encrypted(joined(16)),
  encrypted(spread16),
  encrypted(leave, 2),
  encrypted(crash("lan"), 2),
  encrypted(carried),
  encrypted(start),
  encrypted(load),
  encrypted(upkeep(16)),
  beside,
  oneFile,
];

/** Checks first that our commands work with this program, since the measurements take hours. */
export async function checkProgram(program: Program): Promise<void> {
  const { exitCode } = await runCommand(program, ["version"]);
  if (exitCode !== 0) throw new Error(`${program.executable} does not run`);
}
