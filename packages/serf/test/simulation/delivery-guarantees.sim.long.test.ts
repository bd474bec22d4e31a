import { describe, it } from "vitest";
import { faults, streamThroughFault } from "./event-stream-scenario.ts";

describe("every healthy member gets every event once", () => {
  it.each(faults)("with 4 members and 1,000 events per second from one sender: %s", (fault) => {
    streamThroughFault({ seed: 2, memberCount: 4, senderCount: 1, perSecond: 1_000, fault });
  });

  it.each(faults)("with 16 members and 200 events per second from several senders: %s", (fault) => {
    streamThroughFault({ seed: 2, memberCount: 16, senderCount: 5, perSecond: 200, fault });
  });
});
