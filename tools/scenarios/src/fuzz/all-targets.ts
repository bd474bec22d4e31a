/** The registry of fuzz targets, with each target's seed corpus and share of the test cases. */
import { CONSUL_REQUESTS, consulTarget } from "./consul-target.ts";
import {
  datagramTarget,
  encryptedDatagramTarget,
  encryptedStreamTarget,
  streamTarget,
} from "./core-targets.ts";
import { dnsTarget, dnsQueries } from "./dns-target.ts";
import type { Enlarger, FuzzTarget } from "./fuzz-target.ts";
import {
  configTarget,
  keyringTarget,
  mdnsTarget,
  snapshotTarget,
  tagsFileTarget,
} from "./file-targets.ts";
import { enlargeDatagram, enlargeStream } from "./gossip-enlarger.ts";
import { HTTP_REQUESTS, httpTarget } from "./http-target.ts";
import {
  CONFIGS,
  datagrams,
  KEYRINGS,
  mdnsPackets,
  rpcBytes,
  snapshots,
  streams,
  TAGS_FILES,
} from "./seed-corpus.ts";
import { rpcResponseTarget, rpcRequestTarget } from "./rpc-targets.ts";
import { DEFINITIONS, definitionTarget, DOCUMENTS, documentTarget } from "./service-targets.ts";
import { enlargeMsgpack } from "./value-enlarger.ts";

interface TargetPlan {
  readonly make: () => FuzzTarget;
  /** The target's share of all cases. Complex or widely exposed parsers get a larger share. */
  readonly percent: number;
  readonly recorded: () => readonly Uint8Array[];
  /** Default: `enlargeText`. */
  readonly enlarge?: Enlarger;
}

const enlargeRpc: Enlarger = (bytes, random) =>
  enlargeMsgpack(bytes, { start: 0, maxBytes: 1_000_000 }, random);

const TARGETS = {
  datagram: { make: datagramTarget, percent: 20, recorded: datagrams, enlarge: enlargeDatagram },
  "sealed-datagram": {
    make: encryptedDatagramTarget,
    percent: 8,
    recorded: datagrams,
    enlarge: enlargeDatagram,
  },
  stream: { make: streamTarget, percent: 16, recorded: streams, enlarge: enlargeStream },
  "sealed-stream": {
    make: encryptedStreamTarget,
    percent: 6,
    recorded: streams,
    enlarge: enlargeStream,
  },
  mdns: { make: () => mdnsTarget, percent: 3, recorded: mdnsPackets },
  dns: { make: dnsTarget, percent: 3, recorded: dnsQueries },
  "rpc-request": {
    make: rpcRequestTarget,
    percent: 11,
    recorded: () => rpcBytes("client"),
    enlarge: enlargeRpc,
  },
  "rpc-answer": {
    make: rpcResponseTarget,
    percent: 5,
    recorded: () => rpcBytes("server"),
    enlarge: enlargeRpc,
  },
  http: { make: httpTarget, percent: 4, recorded: () => HTTP_REQUESTS },
  consul: { make: consulTarget, percent: 3, recorded: () => CONSUL_REQUESTS },
  "service-definition": { make: () => definitionTarget, percent: 3, recorded: () => DEFINITIONS },
  "service-document": { make: () => documentTarget, percent: 3, recorded: () => DOCUMENTS },
  snapshot: { make: () => snapshotTarget, percent: 5, recorded: snapshots },
  "tags-file": { make: () => tagsFileTarget, percent: 3, recorded: () => TAGS_FILES },
  keyring: { make: () => keyringTarget, percent: 3, recorded: () => KEYRINGS },
  config: { make: () => configTarget, percent: 4, recorded: () => CONFIGS },
} as const satisfies Readonly<Record<string, TargetPlan>>;

export type TargetName = keyof typeof TARGETS;
export const allTargets: Readonly<Record<TargetName, TargetPlan>> = TARGETS;
export const targetNames: readonly TargetName[] = Object.keys(TARGETS) as TargetName[];

/** Returns the number of cases allocated to a target, out of `caseCount` in total. */
export function shareOf(target: TargetName, caseCount: number): number {
  return Math.ceil((caseCount * allTargets[target].percent) / 100);
}
