/** The fuzz target for the gateway's DNS server. */
import { portTagCatalogue } from "@x/services/internal";
import { type Answer, encode, type RecordType } from "dns-packet";
import { dnsLimits } from "../../../../packages/gateway/src/dns/dns-limits.ts";
import { DnsResponder } from "../../../../packages/gateway/src/dns/dns-responder.ts";
import { hostileTexts, ip6, member } from "../../../../packages/gateway/test/support/members.ts";
import type { FuzzTarget } from "./fuzz-target.ts";

const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";
const CATALOGUE = portTagCatalogue(
  [HOST, "x".repeat(255), "a..b", ...hostileTexts].map((name, index) =>
    member(
      name,
      { "service.web": "80:passing", port: "80", motto: name },
      { address: index % 2 === 0 ? [10, 0, 0, index] : ip6(index) },
    ),
  ),
);
const LIST = { catalogue: CATALOGUE, state: "complete" } as const;
const BYTE_LIMITS = {
  tcp: 65_535,
  near: dnsLimits.nearAnswerBytes,
  far: dnsLimits.farAnswerBytes,
} as const;
const WAYS = ["tcp", "near", "far", "referral"] as const;

/**
 * Creates a fuzz target that checks that the DNS responder respects its response size limits and
 * never replies to a DNS response.
 */
export function dnsTarget(): FuzzTarget {
  const serverAddress = Uint8Array.of(127, 0, 0, 1);
  const responder = new DnsResponder({ domain: "serf.", serverAddress, ttlSeconds: 0 });
  return (bytes, random) => {
    const way = WAYS[random.below(WAYS.length)] ?? "tcp";
    const answer = responder.respond(
      Buffer.from(bytes),
      way,
      random.chance(0.9) ? LIST : undefined,
    );
    if (answer === undefined || "late" in answer) return;
    if (answer.length > (way === "referral" ? bytes.length : BYTE_LIMITS[way])) {
      throw new Error(`an answer of ${answer.length} bytes as ${way}`);
    }
    if (responder.respond(answer, way, LIST) !== undefined) throw new Error("answers an answer");
  };
}

/** Returns the seed corpus: a query for each kind of name, with and without EDNS. */
export function dnsQueries(): readonly Uint8Array[] {
  const asked: readonly (readonly [string, RecordType])[] = [
    [`${HOST}.node.serf`, "A"],
    [`${HOST}.node.serf`, "TXT"],
    ["web.service.serf", "AAAA"],
    ["_web._tcp.service.serf", "SRV"],
    ["80.port.tag.serf", "SRV"],
    ["2.0.0.10.in-addr.arpa", "PTR"],
    [`1${".0".repeat(29)}.d.f.ip6.arpa`, "PTR"],
    ["serf", "SOA"],
  ];
  const opt = { type: "OPT", name: ".", udpPayloadSize: 65_535, options: [] } as unknown as Answer;
  return asked.flatMap(([name, type]) =>
    [[], [opt]].map((additionals) => encode({ id: 1, questions: [{ name, type }], additionals })),
  );
}
