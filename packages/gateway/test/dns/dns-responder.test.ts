import { type Answer, decode, type DecodedPacket, encode } from "dns-packet";
import { describe, expect, it } from "vitest";
import type { TrustedList } from "../../src/agent/gateway-agent.ts";
import { plainList } from "../../src/agent/trusted-list.ts";
import { type AnswerWay, DnsResponder } from "../../src/dns/dns-responder.ts";
import { cutOffList, ip6, member } from "../support/members.ts";

const HOST = "IP-10-0-1-185.a-long-name-of-a-private-zone.eu-west-1.compute.internal";
const responder = new DnsResponder({
  domain: "serf",
  serverAddress: new Uint8Array(),
  ttlSeconds: 0,
});

/** @param name - a text is split at its dots. */
function question(name: string | readonly Buffer[], type: string, ednsBytes = 0): Buffer {
  const labels = typeof name === "string" ? name.split(".").map((each) => Buffer.from(each)) : name;
  const opt = { type: "OPT", name: ".", udpPayloadSize: ednsBytes } as unknown as Answer;
  const questions = [{ name: "", type: type as "A" }];
  const packet = encode({ id: 7, questions, additionals: ednsBytes > 0 ? [opt] : [] });
  const bytes = labels.flatMap((label) => [Buffer.of(label.length), label]);
  return Buffer.concat([packet.subarray(0, 12), ...bytes, packet.subarray(12)]);
}

function respond(list: TrustedList | undefined, packet: Buffer, way: AnswerWay = "tcp"): Buffer {
  return responder.respond(packet, way, list) ?? Buffer.alloc(0);
}

function dataOf(records: readonly Answer[] = []): readonly string[] {
  return records.flatMap((record) => {
    if (record.type === "SRV") return `${record.data.target}:${record.data.port}`;
    return "data" in record ? String(record.data) : [];
  });
}

/** The sorted data of the records, or the response code if there are none. */
function ask(list: TrustedList | undefined, name: string, type = "A"): readonly string[] | string {
  const reply = decode(respond(list, question(name, type))) as DecodedPacket & { rcode: string };
  return reply.answers?.length === 0 ? reply.rcode : dataOf(reply.answers).toSorted();
}

const at = (last: number) => ({ address: [10, 0, 0, last] });

describe("names with dots", () => {
  const list = plainList([
    member(HOST, { role: "api.v2", port: "80", "service.web": "81:passing", dc: "eu.west" }),
  ]);

  it("are several labels in SRV and PTR", () => {
    const labels = Buffer.from("\u0007compute\u0008internal\u0004node\u0004serf\0");

    expect(respond(list, question("_web._tcp.service.serf", "SRV")).includes(labels)).toBe(true);
    expect(respond(list, question("1.0.0.10.in-addr.arpa", "PTR")).includes(labels)).toBe(true);
    expect(ask(list, "web.service.serf", "SRV")).toEqual([`${HOST}.node.serf:81`]);
    expect(ask(list, `${HOST}.node.serf`)).toEqual(["10.0.0.1"]);
  });

  it.each([
    ["compute.internal.node.serf", "NOERROR"],
    ["v2.service.serf", "NOERROR"],
    ["v2._tcp.service.serf", "NOERROR"],
    ["west.dc.tag.serf", "NOERROR"],
    ["web.tag.serf", "NOERROR"],
    ["0.10.in-addr.arpa", "NOERROR"],
    ["pute.internal.node.serf", "NXDOMAIN"],
    ["1.10.in-addr.arpa", "REFUSED"],
    ["01.0.0.10.in-addr.arpa", "REFUSED"],
    ["ip6.arpa", "REFUSED"],
  ])("make the names above them exist, and no others: %s is %s", (name, code) => {
    expect(ask(list, name)).toBe(code);
  });

  it.each(["x".repeat(64), "a..b", "a.".repeat(127), "🦀".repeat(63), "host.example.com."])(
    "give %s a target that has its address",
    (name) => {
      const odd = plainList([member(name, { "service.web": "80:passing" })]);

      const [target = ""] = ask(odd, "web.service.serf", "SRV");

      expect(target).toMatch(/^[\w.-]+\.node\.serf:80$/);
      expect(ask(odd, target.replace(":80", ""))).toEqual(["10.0.0.1"]);
    },
  );
});

describe("a question with any bytes", () => {
  it.each([
    ["İstanbul", Buffer.from("İstanbul")],
    ["a\udcff\udcfe", Buffer.of(0x41, 0xff, 0xfe)],
    ["wéb", Buffer.from("WÉB")],
    ["web.1", Buffer.from("web.1")],
  ])("is repeated as it came, and finds %j", (name, label) => {
    const labels = [label, Buffer.from("node"), Buffer.from("SERF")];
    const packet = question(labels, "A");

    const found = respond(plainList([member(name)]), packet);
    const unknown = respond(plainList([]), packet);

    expect(found.subarray(12, packet.length)).toEqual(packet.subarray(12));
    expect(dataOf(decode(found).answers)).toEqual(["10.0.0.1"]);
    expect(decode(unknown)).toMatchObject({ rcode: "NXDOMAIN", authorities: [{ name: "serf" }] });
  });

  it.each([undefined, plainList([])])("gets no answer if it is an answer or too short", (list) => {
    const answer = respond(list, question("serf", "SOA"));

    expect(
      [answer, Buffer.of(0), Buffer.alloc(0)].map((packet) => respond(list, packet).length),
    ).toEqual([0, 0, 0]);
  });
});

describe("services", () => {
  const members = [
    member("a", { "service.web": "81:passing", dc: "x" }, at(1)),
    member("b", { "service.WEB": "82:warning", dc: "x" }, { address: ip6(2) }),
    member("c", { "service.web": "83:critical", role: "web", dc: "x" }, at(3)),
    member("d", { "service.web": "84:passing", "serf.drain": "", dc: "x" }, at(4)),
    member("e", { "service.web": "85:passing", "serf.drain.web": "", role: "db" }, at(5)),
    member("f", { "service.old": "86:passing" }, { ...at(6), status: "failed" }),
  ];
  const list = plainList(members);

  it.each([
    ["_web._tcp.service.serf", "SRV", ["a.node.serf:81", "b.node.serf:82"]],
    ["_web._tcp.service.serf", "A", "NOERROR"],
    ["web.service.serf", "A", ["10.0.0.1"]],
    ["web.service.serf", "AAAA", ["fd00::2"]],
    ["db.service.serf", "A", ["10.0.0.5"]],
    ["db.service.serf", "SRV", "NOERROR"],
    ["old.service.serf", "A", "NOERROR"],
    ["x.dc.tag.serf", "A", ["10.0.0.1", "10.0.0.3"]],
    ["d.node.serf", "A", ["10.0.0.4"]],
    ["serf", "AXFR", "REFUSED"],
  ])("answer %s %s with what is usable", (name, type, data) => {
    expect(ask(list, name, type)).toEqual(data);
  });

  it("leave out suspected members while another instance is usable", () => {
    const suspecting = (...names: string[]) =>
      ask({ ...list, suspects: new Set(names) }, "web.service.serf", "SRV");

    expect(suspecting("a")).toEqual(["b.node.serf:82"]);
    expect(suspecting("a", "b")).toEqual(["a.node.serf:81", "b.node.serf:82"]);
  });

  it("keep what was usable if all others have failed and the answer would be empty", () => {
    const failed = members.map((each) => ({
      ...each,
      status: each.name === "b" ? "left" : "failed",
    }));
    const cutOff = cutOffList([...failed, member("own", { role: "db" }, at(9))]);

    expect(ask(cutOff, "web.service.serf", "SRV")).toEqual(["a.node.serf:81"]);
    expect(ask(cutOff, "x.dc.tag.serf")).toEqual(["10.0.0.1"]);
    expect(ask(cutOff, "db.service.serf")).toEqual(["10.0.0.9"]);
    expect(
      ["a", "b", "c", "d"].map((name) =>
        ask(cutOff, `${name}.node.serf`, "ANY").includes("10.0.0.1"),
      ),
    ).toEqual([true, false, false, false]);
    expect(["c", "d"].map((name) => ask(cutOff, `${name}.node.serf`))).toEqual([
      "NOERROR",
      "NOERROR",
    ]);
  });

  it("fail, with the question, while no list can be trusted", () => {
    expect(decode(respond(undefined, question("web.service.serf", "A")))).toMatchObject({
      rcode: "SERVFAIL",
      questions: [{ name: "web.service.serf" }],
    });
    expect(ask(undefined, "example.com")).toBe("REFUSED");
  });
});

describe("an answer with many members", () => {
  const many = (count: number, domain: string): TrustedList =>
    plainList(
      Array.from({ length: count }, (_, index) =>
        member(
          `web-${index}${domain}`,
          { "service.web": "80:passing" },
          { address: [10, 0, index >> 8, index] },
        ),
      ),
    );
  const packet = question("_web._tcp.service.serf", "SRV", 65_535);

  it.each([
    ["near", 8_192],
    ["far", 1_232],
  ] as const)("holds the same ones each time it is truncated for a %s client", (way, limit) => {
    const list = many(150, ".eu-west-1.compute.internal");

    const answers = Array.from({ length: 5 }, () => respond(list, packet, way));

    const orders = answers.map((answer) => dataOf(decode(answer).answers));
    expect(answers.every(({ length }) => length <= limit && length > limit - 100)).toBe(true);
    expect(answers.every((answer) => decode(answer).flag_tc)).toBe(true);
    expect(new Set(orders.map((order) => order.toSorted().join())).size).toBe(1);
    expect(new Set(orders.map((order) => order.join())).size).toBe(5);
  });

  it("has the addresses of the same targets each time, if not all fit", () => {
    const list = many(190, "");

    const replies = [1, 2].map(() => decode(respond(list, packet, "near")));

    const [first, second] = replies.map(({ additionals }) => dataOf(additionals));
    expect(replies[0]).toMatchObject({ flag_tc: false, answers: { length: 190 } });
    expect(first?.length).toBeLessThan(190);
    expect(first).toEqual(second);
  });

  it("is complete over TCP, also beyond the reach of pointers", () => {
    const { answers = [], additionals = [] } = decode(
      respond(many(400, ".eu-west-1.compute.internal"), packet),
    );

    const addresses = new Map(additionals.map((record) => [record.name, dataOf([record])[0]]));
    expect(answers).toHaveLength(400);
    expect(addresses.size).toBe(401);
    expect(addresses.get("web-399.eu-west-1.compute.internal.node.serf")).toBe("10.0.1.143");
  });

  it("is no longer than its question as a referral to TCP", () => {
    const answer = respond(many(3, ""), packet, "referral");

    expect([answer.length, decode(answer).flag_tc]).toEqual([packet.length, true]);
  });
});
