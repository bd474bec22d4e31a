import { afterEach, describe, expect, it } from "vitest";
import {
  type QueryOptions,
  type RunningSerf,
  startSerf,
  type StartSerfOptions,
} from "@x/serf/node";

const REQUESTER = "ip-10-0-1-185.eu-west-1.compute.internal";
const OTHER = "ip-10-0-2-7.eu-west-1.compute.internal";
const running: RunningSerf[] = [];
afterEach(() => Promise.all(running.splice(0).map((serf) => serf.close())));

/** Starts a member, and records the size of each datagram that it receives. */
async function start(name: string, options: StartSerfOptions) {
  const sizes: number[] = [];
  const serf = await startSerf({
    name,
    bind: "127.0.0.1:0",
    onMeasure: (quantity, value) => {
      if (quantity === "datagram-received-bytes") sizes.push(value);
    },
    ...options,
  });
  running.push(serf);
  return { serf, sizes };
}

async function pair(options: StartSerfOptions = {}) {
  const [asker, other] = [await start(REQUESTER, options), await start(OTHER, options)];
  await asker.serf.join(`127.0.0.1:${other.serf.localMember.endpoint.port}`);
  const probe = async (what: Omit<NonNullable<QueryOptions["probe"]>, "names">) => {
    const options = { ack: true, timeoutMs: 20_000, probe: { ...what, names: [OTHER] } };
    const answers: string[] = [];
    for await (const answer of asker.serf.query("_serf_ping", undefined, options)) {
      if (answer.from !== OTHER) continue;
      answers.push(answer.kind === "ack" ? "ack" : Buffer.from(answer.payload).toString());
    }
    return answers;
  };
  return { asker, other, probe };
}

describe("a path probe", () => {
  it.each<[string, StartSerfOptions]>([
    ["plain", {}],
    ["with a key and a label", { encryptKey: "YWFhYWFhYWFhYWFhYWFhYQ==", swim: { label: "prod" } }],
  ])(
    "sends a datagram of exactly the requested size in either direction, %s",
    async (_, options) => {
      const { asker, other, probe } = await pair(options);

      expect(await probe({ path: "outward", packetBytes: 1_400 })).toEqual(["ack"]);
      expect(await probe({ path: "inward", packetBytes: 1_395 })).toEqual(["ack"]);

      expect(Math.max(...other.sizes)).toBe(1_400);
      expect(Math.max(...asker.sizes)).toBe(1_395);
    },
  );

  it("uses TCP on request, and for a reply that does not fit in a datagram", async () => {
    const { asker, other, probe } = await pair();

    expect(await probe({ path: "inward", packetBytes: 4_000 })).toEqual(["ack"]);
    expect(await probe({ path: "stream", packetBytes: 4_000 })).toEqual(["ack"]);
    expect([...asker.sizes, ...other.sizes].filter((bytes) => bytes > 1_400)).toEqual([]);
  });

  it("reports why a handshake failed", async () => {
    const { other, probe } = await pair();

    expect(await probe({ path: "handshake" })).toEqual(["ack"]);
    await other.serf.close();
    expect(await probe({ path: "handshake" })).toEqual([
      expect.stringMatching(/^refused: /),
      "ack",
    ]);
  });
});
