/** Widening or narrowing what the package exports is a decision, so it is written down here. */
import { describe, expect, it } from "vitest";
import * as core from "@x/swim";
import * as node from "@x/swim/node";
import * as wire from "@x/swim/wire";

describe("@x/swim", () => {
  it("exports the core", () => {
    expect(Object.keys(core).sort()).toEqual([
      "InvariantError",
      "Keyring",
      "KeyringError",
      "MemberRecordPool",
      "NetworkList",
      "ReportLimit",
      "Swim",
      "SwimError",
      "TimerTable",
      "TokenBucket",
      "argumentKinds",
      "checkArgument",
      "checkOptions",
      "parseJoinAddress",
      "payloadBytes",
      "payloadText",
      "resolveSwimOptions",
      "shownValue",
      "swimReportLevel",
    ]);
  });

  it("exports the driver for Node", () => {
    expect(Object.keys(node).sort()).toEqual([
      "EventBuffer",
      "NodeDriver",
      "PendingCalls",
      "RunningSwim",
      "SocketTransport",
      "advertisedAddress",
      "decodeText",
      "defaultTcpStreamLimits",
      "endpointText",
      "fillRandom",
      "isMalformedIpv4",
      "longDelay",
      "lookupHost",
      "malformedIpv4Advice",
      "nodeAead",
      "parseBindAddress",
      "prepareAead",
      "resolveJoinAddress",
      "startLongTimer",
      "startSwim",
      "whereFound",
    ]);
  });

  it("exports the codecs", () => {
    expect(Object.keys(wire).sort()).toEqual([
      "MessageType",
      "MsgpackFields",
      "MsgpackReader",
      "MsgpackScanner",
      "MsgpackWriter",
      "RecordFormat",
      "StreamBuffer",
      "StreamReader",
      "WireError",
      "WireState",
      "addressBytes",
      "addressText",
      "bytes",
      "canonicalAddress",
      "checkedCount",
      "compoundPartOverheadBytes",
      "decodeMessage",
      "decodeName",
      "defaultWireLimits",
      "encodeKey",
      "encodeMessage",
      "encodeName",
      "encodeStream",
      "errorReply",
      "flag",
      "float",
      "isMemberAddress",
      "list",
      "mapOf",
      "maxCompoundParts",
      "nameByteLength",
      "openPacket",
      "optional",
      "packetOverheadBytes",
      "record",
      "sameAddress",
      "sealPacket",
      "signed",
      "signed64",
      "text",
      "unsigned",
      "unsigned64",
      "zeroValue",
    ]);
  });
});
