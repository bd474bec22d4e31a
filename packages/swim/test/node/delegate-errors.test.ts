import { loopback } from "@x/test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import { payloadText, type SwimDelegate, type SwimReport } from "@x/swim";
import { endpointText, startSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";

afterEach(() => void vi.restoreAllMocks());

const fault = new Error("secret of the program");
const fail = (): never => {
  throw fault;
};

/** A member with these hooks, and one that tries to join it and has something for each of them. */
async function meet(delegate: object) {
  const network = createTestNetwork({ latencyMs: 1 });
  const reports: SwimReport[] = [];
  const onReport = (report: SwimReport): void => void reports.push(report);
  const own = await network.until(network.start({ name: "own", delegate, onReport }));
  const peer = await network.until(
    network.start({ name: "peer", delegate: { localState: () => Buffer.from("{") } }),
  );
  const joined = await network.until(peer.join("own").catch((error: unknown) => error));
  peer.send(own.localMember, "{");
  await network.advance(10_000);
  const [names, failures] = [
    own.members.map(({ name }) => name).sort(),
    reports.filter((report) => report.kind === "hook-failed"),
  ];
  await network.close();
  return { joined, names, failures };
}

describe("a hook of a program", () => {
  it.each([
    "handleUserMessage",
    "judgeUserMessage",
    "takeBroadcasts",
    "hasBroadcasts",
    "hasFreshBroadcasts",
    "localState",
    "mergeRemoteState",
    "handleMemberEvent",
    "ackPayload",
    "handlePingCompleted",
  ])("is reported if it throws, and the member goes on: %s", async (hook) => {
    const { joined, names, failures } = await meet({ [hook]: fail });

    expect(failures[0]).toEqual({
      kind: "hook-failed",
      hook,
      message: fault.message,
      error: fault,
    });
    expect([joined, names]).toEqual([1, ["own", "peer"]]);
  });

  it.each(["vetoMerge", "vetoAlive"])("refuses if it is a veto that throws: %s", async (hook) => {
    const { joined, names, failures } = await meet({ [hook]: fail });

    expect(failures[0]).toMatchObject({ hook });
    expect(names).toEqual(["own"]);
    expect(String(joined)).not.toContain("secret");
  });

  it.each([
    [{ localState: () => "{}" }, 'the hook must return a Uint8Array, got "{}"'],
    [{ takeBroadcasts: () => ["a"] }, 'the hook must return an array of Uint8Array, got ["a"]'],
    [{ vetoAlive: () => Promise.resolve() }, "return a synchronous result"],
    [{ mergeRemoteState: () => Promise.reject(fault) }, fault.message],
  ])("is reported if its result is of no use: %o", async (delegate, message) => {
    const { failures } = await meet(delegate);

    expect(failures[0]?.message).toContain(message);
  });

  it("causes one process warning without onReport, however often it fails", async () => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const delegate: SwimDelegate = {
      mergeRemoteState: (state) => void JSON.parse(payloadText(state)),
    };
    const bind = `${loopback.host}:0`;
    await using own = await startSwim({ name: "own", bind, delegate });
    const localState = (): Uint8Array => Buffer.from("no JSON");
    await using peer = await startSwim({ name: "peer", bind, delegate: { localState } });

    for (let turn = 0; turn < 3; turn += 1) await own.join(endpointText(peer.localEndpoint));

    expect(warned.mock.calls).toEqual([
      [expect.stringContaining("the mergeRemoteState hook failed"), { code: "HOOK_FAILED" }],
    ]);
  });

  it("may be a method of a class, or be added after the start", async () => {
    class Listener {
      readonly heard: string[] = [];
      handleUserMessage(payload: Uint8Array): void {
        this.heard.push(payloadText(payload));
      }
    }
    const delegate: Listener & SwimDelegate = new Listener();
    await using network = createTestNetwork();
    await network.until(network.start({ name: "own", delegate }));
    delegate.mergeRemoteState = (state) => delegate.heard.push(payloadText(state));
    const localState = (): Uint8Array => Buffer.from("state");

    const peer = await network.until(
      network.start({ name: "peer", join: "own", delegate: { localState } }),
    );
    peer.send("own", "message");
    await network.advance(100);

    expect(delegate.heard).toEqual(["state", "message"]);
  });

  it("gets a warning if its name is misspelt, also in a class; other fields get none", async () => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    class Hooks {
      readonly state = new Map();
      handleUserMesage(): void {}
      takeBroadcast = (): never[] => [];
      describe(): void {}
    }

    await meet(new Hooks());

    expect(warned.mock.calls.map(([message]) => message)).toEqual([
      "handleUserMesage is not an option of a delegate and is ignored: did you mean handleUserMessage?",
      "takeBroadcast is not an option of a delegate and is ignored: did you mean takeBroadcasts?",
    ]);
  });
});

describe("requestGossip", () => {
  it("brings a program's broadcast to twenty idle members within a second", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const informed = new Set<string>();
    const start = async (name: string, join: string[]) => {
      const queue = new TransmitLimitedQueue({ retransmitMultiplier: 4, memberCount: () => 20 });
      const tell = (payload: Uint8Array): void => {
        if (informed.has(name)) return;
        informed.add(name);
        queue.enqueue({ payload });
        swim.requestGossip();
      };
      const delegate: SwimDelegate = {
        handleUserMessage: tell,
        takeBroadcasts: (overheadBytes, limitBytes) => queue.take(overheadBytes, limitBytes),
        hasBroadcasts: () => queue.size > 0,
      };
      const swim = await network.until(network.start({ name, delegate, join }));
      return { swim, tell };
    };
    const first = await start("first", []);
    for (let index = 1; index < 20; index += 1) await start(`worker-${index}`, ["first"]);
    await network.advance(20_000);

    first.tell(Uint8Array.of(1));
    await network.advance(1_000);

    expect(informed.size).toBe(20);
    await first.swim.close();
    expect(() => first.swim.requestGossip()).not.toThrow();
  });
});
