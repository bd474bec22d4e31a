/** All doors, the share of test cases that each gets, and the recorded inputs that are changed at random. */
import { datagramDoor, sealedDatagramDoor, sealedStreamDoor, streamDoor } from "./core-doors.ts";
import { dnsDoor, dnsQuestions } from "./dns-door.ts";
import type { Door } from "./door.ts";
import { configDoor, keyringDoor, mdnsDoor, snapshotDoor, tagsFileDoor } from "./file-doors.ts";
import { HTTP_REQUESTS, httpDoor } from "./http-door.ts";
import {
  CONFIGS,
  datagrams,
  KEYRINGS,
  mdnsPackets,
  rpcBytes,
  snapshots,
  streams,
  TAGS_FILES,
} from "./recorded-inputs.ts";
import { rpcAnswerDoor, rpcRequestDoor } from "./rpc-doors.ts";

export interface DoorPlan {
  readonly make: () => Door;
  /** How many of a hundred cases it gets: more if its input is complex, or if many people can reach it. */
  readonly percent: number;
  readonly recorded: () => readonly Uint8Array[];
}

const DOORS = {
  datagram: { make: datagramDoor, percent: 20, recorded: datagrams },
  "sealed-datagram": { make: sealedDatagramDoor, percent: 13, recorded: datagrams },
  stream: { make: streamDoor, percent: 16, recorded: streams },
  "sealed-stream": { make: sealedStreamDoor, percent: 9, recorded: streams },
  mdns: { make: () => mdnsDoor, percent: 3, recorded: mdnsPackets },
  dns: { make: dnsDoor, percent: 3, recorded: dnsQuestions },
  "rpc-request": { make: rpcRequestDoor, percent: 12, recorded: () => rpcBytes("client") },
  "rpc-answer": { make: rpcAnswerDoor, percent: 5, recorded: () => rpcBytes("server") },
  http: { make: httpDoor, percent: 4, recorded: () => HTTP_REQUESTS },
  snapshot: { make: () => snapshotDoor, percent: 5, recorded: snapshots },
  "tags-file": { make: () => tagsFileDoor, percent: 3, recorded: () => TAGS_FILES },
  keyring: { make: () => keyringDoor, percent: 3, recorded: () => KEYRINGS },
  config: { make: () => configDoor, percent: 4, recorded: () => CONFIGS },
} as const satisfies Readonly<Record<string, DoorPlan>>;

export type DoorName = keyof typeof DOORS;
export const everyDoor: Readonly<Record<DoorName, DoorPlan>> = DOORS;
export const doorNames: readonly DoorName[] = Object.keys(DOORS) as DoorName[];

/** How many of `caseCount` cases a door gets. */
export function shareOf(door: DoorName, caseCount: number): number {
  return Math.ceil((caseCount * everyDoor[door].percent) / 100);
}
