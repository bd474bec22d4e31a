import { decode, encode } from "dns-packet";
import { describe, expect, it } from "vitest";
import type { ClusterCatalogue } from "../../src/agent/cluster-agent.ts";
import { type ResponseTransport, DnsResponder } from "../../src/dns/dns-responder.ts";
import { cutOffCatalogue, member } from "../support/members.ts";

const members = Array.from({ length: 2_000 }, (_, index) =>
  member(
    `web-${index}`.padEnd(40, "x"),
    { "service.web": "80:passing" },
    { address: [10, 0, index >> 8, index] },
  ),
);
const all = cutOffCatalogue([...members, member("own", {}, { address: [10, 1, 0, 1] })]);
const responder = new DnsResponder({
  domain: "serf",
  serverAddress: new Uint8Array(),
  ttlSeconds: 0,
});

function ask(
  type: "A" | "SRV",
  client: string,
  { list = all, way = "near" }: { list?: ClusterCatalogue; way?: ResponseTransport } = {},
): readonly string[] {
  const packet = encode({ questions: [{ name: "web.service.serf", type }] });
  const { answers = [], flag_tc } = decode(
    responder.respond(packet, way, { catalogue: list, state: "complete" }, client) as Buffer,
  );
  expect(flag_tc).toBe(true);
  return answers.map((record) => JSON.stringify("data" in record && record.data)).toSorted();
}

describe("a truncated response for 2,000 instances", () => {
  it("has different addresses each time", () => {
    const seen = new Set(Array.from({ length: 200 }, () => ask("A", "10.1.0.2")).flat());

    expect(seen.size).toBeGreaterThan(1_800);
  });

  it("has SRV records that are stable per client but differ between clients", () => {
    const seen = new Set(
      Array.from({ length: 200 }, (_, last) => ask("SRV", `10.1.0.${last}`)).flat(),
    );

    expect(ask("SRV", "10.1.0.2")).toEqual(ask("SRV", "::ffff:10.1.0.2"));
    // Each of the 200 clients gets a random 6 of the 2,000 records, so together they should see
    // about 900 distinct records.
    expect(seen.size).toBeGreaterThan(800);
  });

  it("keeps a client's SRV records when other instances are removed", () => {
    const before = ask("SRV", "10.1.0.2");
    const rest = members.filter(
      ({ name }, index) => index % 2 === 0 || before.join().includes(name),
    );

    expect(ask("SRV", "10.1.0.2", { list: cutOffCatalogue(rest) })).toEqual(before);
  });

  it("treats a loopback client as the local member's address", () => {
    expect(ask("SRV", "127.0.0.1")).toEqual(
      ask("SRV", "10.1.0.1", { list: cutOffCatalogue(members) }),
    );
  });

  it("holds the documented number of records over TCP", () => {
    expect(ask("SRV", "10.1.0.2", { way: "tcp" })).toHaveLength(935);
  });
});
