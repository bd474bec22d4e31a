import { endianness } from "node:os";
import { describe, expect, it } from "vitest";
import { listensAt, procEndpoint, socketsIn } from "../../src/formats/proc-net-tcp.ts";

const HEADER =
  "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";
const TIMERS = "00000000:00000000 00:00000000 00000000";

describe("socketsIn", () => {
  it.each([
    ["Linux", "  999        0 71 1 0000000000000000 100 0 0 10 0"],
    ["gVisor, which pads the inode", "  999        0       71 1 0000000000000000 0 0 0 0 -1"],
  ])("parses a row of %s", (_, rest) => {
    const table = `${HEADER}\n   0: 0100007F:1CCD 00000000:0000 0A ${TIMERS} ${rest}\n`;

    expect([...socketsIn(table)]).toEqual([
      { local: "0100007F:1CCD", isListening: true, userId: 999, inode: 71 },
    ]);
  });

  it("selects the rows that contain a text, and skips an incomplete row", () => {
    const table = [
      `   0: 0100007F:1CCD 0100007F:A000 01 ${TIMERS}   999        0 71 1`,
      `   1: 0100007F:A000 0100007F:1CCD 05 ${TIMERS}     0        0        0 3`,
      `12345: 0100007F:A000 0100007F:1CCD 01 ${TIMERS} 4294967294        0 72 1`,
      `12346: 0100007F:A000 0100007F:1CCD 01 ${TIMERS}`,
    ].join("\n");

    expect([...socketsIn(table, ": 0100007F:A000 ")]).toEqual([
      { local: "0100007F:A000", isListening: false, userId: 0, inode: 0 },
      { local: "0100007F:A000", isListening: false, userId: 4_294_967_294, inode: 72 },
    ]);
  });
});

it.runIf(endianness() === "LE")("procEndpoint writes addresses in host byte order", () => {
  expect(procEndpoint("127.0.0.1", 7373)).toBe("0100007F:1CCD");
  expect(procEndpoint("::1", 80)).toBe("00000000000000000000000001000000:0050");
});

it.each([
  ["127.0.0.1", 7373, true, true],
  ["0.0.0.0", 7373, true, true],
  ["::", 7373, true, true],
  ["127.0.0.2", 7373, true, false],
  ["127.0.0.1", 7374, true, false],
  ["127.0.0.1", 7373, false, false],
])("listensAt 127.0.0.1:7373 for %s, %i, listening: %s", (address, port, isListening, expected) => {
  const socket = { local: procEndpoint(address, port), isListening, userId: 0, inode: 1 };

  expect(listensAt(socket, "127.0.0.1", 7373)).toBe(expected);
});
