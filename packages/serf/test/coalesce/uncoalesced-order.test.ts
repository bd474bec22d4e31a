import { payloadText } from "@x/serf";
import { createTestNetwork } from "@x/serf/testing";
import { describe, expect, it } from "vitest";
import { UserEventCoalescer } from "../../src/coalesce/user-event-coalescer.ts";
import { userEvent } from "../support/members.ts";

const uncoalesced = (time: bigint) => userEvent("deploy", time, { coalesce: false });

describe("an uncoalesced event", () => {
  it("releases the buffered event of its name first, and no other", async () => {
    await using network = createTestNetwork();
    const seen: string[] = [];
    const serf = await network.start({
      name: "a",
      userCoalesce: { coalescePeriodMs: 3_000, quiescentPeriodMs: 1_000 },
      onEvent: (event) => void (event.kind === "user" && seen.push(payloadText(event))),
    });

    serf.userEvent("purge", "all", { coalesce: true });
    for (const version of ["v1", "v2"]) serf.userEvent("deploy", version, { coalesce: true });
    serf.userEvent("deploy", "v3");
    serf.userEvent("deploy", "v4", { coalesce: true });
    await network.advance(100);
    expect(seen).toEqual(["v2", "v3"]);

    await network.advance(5_000);
    expect(seen).toEqual(["v2", "v3", "all", "v4"]);
  });

  it("releases a buffered event with the same Lamport time, but not a newer one", () => {
    const coalescer = new UserEventCoalescer();
    const buffered = userEvent("deploy", 5n);
    coalescer.add(buffered);

    expect(coalescer.takeBefore(uncoalesced(4n))).toEqual([]);
    expect(coalescer.takeBefore(uncoalesced(5n))).toEqual([buffered]);
    expect(coalescer.take()).toEqual([]);
  });

  it("does not revive a superseded event that arrives late", () => {
    const coalescer = new UserEventCoalescer();
    coalescer.add(userEvent("deploy", 2n));
    coalescer.takeBefore(uncoalesced(3n));

    coalescer.add(userEvent("deploy", 1n));

    expect(coalescer.take()).toEqual([]);
  });

  it("leaves the remembered names within the limit", () => {
    const coalescer = new UserEventCoalescer(2);
    coalescer.add(userEvent("deploy", 1n));
    coalescer.takeBefore(uncoalesced(2n));

    coalescer.add(userEvent("purge", 3n));

    expect(coalescer.isFull).toBe(true);
  });
});
