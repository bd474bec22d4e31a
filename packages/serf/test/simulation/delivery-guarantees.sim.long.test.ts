import { describe, it } from "vitest";
import { faults, streamThroughFault } from "./event-stream-scenario.ts";

describe("every healthy member gets every event once", () => {
  it.each(faults)("of 4, at 1,000 a second from one sender: %s", (fault) => {
    streamThroughFault({ seed: 2, memberCount: 4, senderCount: 1, perSecond: 1_000, fault });
  });

  it.each(faults)("of 16, at 200 a second from several senders: %s", (fault) => {
    streamThroughFault({ seed: 2, memberCount: 16, senderCount: 5, perSecond: 200, fault });
  });
});
