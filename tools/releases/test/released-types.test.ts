import { describe, expect, it } from "vitest";
import { findBreakingChanges } from "../src/breaking-changes.ts";
import { readReleases } from "../src/release-record.ts";

/** Where releases contradict each other. Today's packages follow the later one. */
const CONTRADICTIONS = [
  // A handler may be declared for `SerfEvent` (`released-calls.test.ts`), but it gets more kinds.
  "38cab67: @x/agent AgentBackend: gives",
  "38cab67: @x/agent EventFanout: gives",
  "38cab67: @x/agent RpcBackend: gives",
  // `recovered.coordinate` is absent instead of `undefined`.
  "38cab67: @x/serf/node SnapshotFile: gives",
  // A stand-in for the file system is asked to "create" a file instead of to "truncate" it.
  "38cab67: @x/serf/node SnapshotFileOptions: refuses",
  // The last argument is a view of the member table, which is not exported.
  "38cab67: @x/swim/wire StreamReader: has another constructor",
  // The type of this table is its numbers, and the limit `triedHosts` has grown.
  "afed908c: @x/gateway dnsLimits: is gone or has another type",
];

/** A release that differs from today's packages in one way for each name. */
const INVENTED = [
  "@x/swim\tfunction gone(): void",
  "@x/swim\ttype Gone = string",
  "@x/swim\tfunction parseJoinAddress(text: string | number): unknown",
  "@x/swim\tinterface Endpoint\treadonly address: string",
  "@x/swim\tinterface Datagram\treadonly bytes: Uint8Array\treadonly source: swim.Endpoint\treadonly atMs?: number",
  '@x/swim\ttype MemberState = "alive" | "dead"',
  '@x/swim\ttype SwimReport = { kind: "gone" }',
  "@x/swim\tclass Keyring\tadd(key: Uint8Array | string): void",
  "@x/swim\tclass NetworkList\tconstructor(networks: number)",
];

describe("the names and types of the releases", () => {
  const releases = readReleases();
  const broken = findBreakingChanges(
    new Map([...releases, ["invented", INVENTED]]),
    process.env["TEST_BUILT"] === "1" ? "build" : "sources",
  );
  const isInvented = (text: string): boolean => text.startsWith("invented: ");

  it("are all there, and none has narrowed (see src/compatibility-program.ts)", () => {
    const isKnown = (text: string): boolean => CONTRADICTIONS.some((each) => text.startsWith(each));

    expect([...releases.keys()].slice(0, 2)).toEqual(["38cab67", "c1e7e54"]);
    expect(broken.filter((text) => !isInvented(text) && !isKnown(text))).toEqual([]);
  });

  it("contradict each other in all places that the list names", () => {
    const isGone = (each: string): boolean => !broken.some((text) => text.startsWith(each));

    expect(CONTRADICTIONS.filter(isGone)).toEqual([]);
  });

  it.each([
    "gone: is gone",
    "Gone: has lost a field",
    "parseJoinAddress: is gone or has another type",
    "Endpoint: refuses a value that programs wrote",
    "Datagram: has lost a field",
    "MemberState: gives programs something that they do not expect",
    "SwimReport: has lost a kind",
    "Keyring: gives programs something that they do not expect",
    "NetworkList: has another constructor",
  ])("are checked by a program that notices this: %s", (fault) => {
    expect(broken.filter(isInvented).join("\n")).toContain(`@x/swim ${fault}`);
  });
});
