import { createSocket } from "node:dgram";
import { promises as dns } from "node:dns";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { lookupSrv } from "../../../src/node/lookup/srv-lookup.ts";

it("cancels an SRV lookup that a name server does not respond to", async () => {
  const server = createSocket("udp4").bind(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  // Stand in for the system's resolver, which is used when the resolver file is missing.
  const resolver = new dns.Resolver();
  resolver.setServers([`127.0.0.1:${server.address().port}`]);
  using _ = vi.spyOn(dns, "Resolver").mockImplementation(function () {
    return resolver;
  });
  const closing = new AbortController();
  const lookup = lookupSrv("_serf._tcp.example.com", { dnsConfigPath: "missing" }, closing.signal);
  await once(server, "message");

  closing.abort();

  await expect(lookup).rejects.toMatchObject({ code: "ECANCELLED" });
});

const RCODES = { answers: 0, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 };
type Behaviour = keyof typeof RCODES;
/** An SRV record of the queried name, for port 7946 of the host `a`. Source: RFC 2782. */
const RECORD = Buffer.from(
  "c00c 0021 0001 00000000 0009 0000 0000 1f0a 016100".replaceAll(" ", ""),
  "hex",
);

/** Starts a name server, and returns its address. It always answers for the domain `second`. */
async function nameServer(behaviour: Behaviour | "down"): Promise<string> {
  const server = createSocket("udp4").bind(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const address = `127.0.0.1:${server.address().port}`;
  if (behaviour === "down") {
    // A connected socket keeps the port, and the kernel rejects datagrams from anyone else.
    server.connect(server.address().port, "127.0.0.1");
    await once(server, "connect");
    return address;
  }
  server.on("message", (query, client) => {
    const rcode = query.includes("second") ? RCODES.answers : RCODES[behaviour];
    const answers = rcode === RCODES.answers ? [RECORD] : [];
    const header = [
      ...query.subarray(0, 2),
      0x81,
      0x80 | rcode,
      0,
      1,
      0,
      answers.length,
      0,
      0,
      0,
      0,
    ];
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    server.send([Buffer.from(header), question, ...answers], client.port, client.address);
  });
  return address;
}

async function lookUpWith(
  behaviours: readonly (Behaviour | "down")[],
  search = "first",
): Promise<unknown> {
  const directory = mkdtempSync(join(tmpdir(), "srv-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const servers = await Promise.all(behaviours.map(nameServer));
  const dnsConfigPath = join(directory, "resolv.conf");
  const lines = [...servers.map((server) => `nameserver ${server}`), `search ${search}`];
  writeFileSync(dnsConfigPath, lines.join("\n"));
  return lookupSrv("_serf._tcp", { dnsConfigPath });
}

describe("an SRV lookup with several name servers", () => {
  const targets = [{ name: "a", port: 7946 }];

  it.each([
    ["SERVFAIL", "answers"],
    ["REFUSED", "answers"],
    ["NOTIMP", "answers"],
    ["SERVFAIL", "REFUSED", "answers"],
    ["SERVFAIL", "down", "answers"],
  ] as const)("asks the remaining servers after %s, %s", async (...behaviours) => {
    expect(await lookUpWith(behaviours)).toMatchObject(targets);
  });

  it.each([
    ["ENOTFOUND", ["NXDOMAIN", "answers"]],
    ["ENOTFOUND", ["SERVFAIL", "NXDOMAIN", "answers"]],
    ["ESERVFAIL", ["SERVFAIL", "REFUSED"]],
  ] as const)("fails with %s after %j", async (code, behaviours) => {
    await expect(lookUpWith(behaviours)).rejects.toMatchObject({ code });
  });

  it("waits only once for a remaining server that is silent", async () => {
    const timeout = Object.assign(new Error("timed out"), { code: "ETIMEOUT" });
    const { Resolver } = dns;
    const silent = vi.fn<() => Promise<never>>().mockRejectedValue(timeout);
    // Only the remaining servers are tried once. The stand-in saves the wait for their timeout.
    using _ = vi.spyOn(dns, "Resolver").mockImplementation(function (options) {
      return Object.assign(new Resolver(options), options?.tries === 1 && { resolveSrv: silent });
    });

    expect(await lookUpWith(["REFUSED", "down"], "one two second")).toMatchObject(targets);
    expect(silent).toHaveBeenCalledOnce();
  });

  it("moves on to the next search domain if the remaining server is down", async () => {
    expect(await lookUpWith(["SERVFAIL", "down"], "first second")).toMatchObject(targets);
  });
});
