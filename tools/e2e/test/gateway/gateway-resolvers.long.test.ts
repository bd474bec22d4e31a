/**
 * Tests `serf dns` on port 53 with real resolvers, both locally and from other networks. A real RPC
 * server with a scripted backend supplies 150 members with long names.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type RpcServer, startRpcServer } from "@x/agent";
import { until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  member,
  ScriptedBackend,
} from "../../../../packages/agent/test/support/scripted-backend.ts";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { type RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const hasPrograms = ["dig", "haproxy", "prometheus", "curl", "perl"].every(
  (name) => programOnPath(name) !== undefined,
);

const MEMBER_COUNT = 150;
const hostName = (index: number): string =>
  `Web-${index}.blue-deployment.shop-production.eu-west-1.compute.internal`;
/**
 * The fake members that the DNS server lists. Every third member has an unroutable IPv6 address,
 * and the others have IPv4 loopback addresses.
 */
const members = Array.from({ length: MEMBER_COUNT }, (_, index) => {
  const bytes = index % 3 === 0 ? [0xfd, ...Array<number>(14).fill(0), index] : [127, 1, 0, index];
  const tags = { "service.web": "8080:passing", ...(index < 3 && { "service.few": "80:passing" }) };
  return member(hostName(index), { addressBytes: Uint8Array.from(bytes), tags });
});
const oddMembers = ["web/2", "app@host", "wéb", "x".repeat(70)].map((name, index) =>
  member(name, {
    addressBytes: Uint8Array.of(127, 2, 0, index),
    tags: { "service.few": "80:passing" },
  }),
);

describe.skipIf(!hasPrograms || !canCreateNamespaces())("DNS for 150 members", () => {
  const directory = mkdtempSync(join(tmpdir(), "serf-resolvers-"));
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  let rpc: RpcServer;
  let server: NetworkNamespace;
  let client: NetworkNamespace;
  let dns: RunningProgram;

  beforeAll(async () => {
    const backend = new ScriptedBackend();
    backend.memberList = [...members, ...oddMembers];
    const unix = { path: join(directory, "rpc"), mode: 0o600 };
    rpc = await startRpcServer({ host: "", port: 0, unix, backend });
    [server, client] = await Promise.all([NetworkNamespace.open(), NetworkNamespace.open()]);
    await server.link(client);
    // The client has an address on the server's network, and one on another network.
    await server.shell(`
      ip address add 192.0.2.1/24 dev eth0; ip address add 203.0.113.1/32 dev lo
      ip address add 2001:db8::1/64 dev eth0 nodad; ip address add 2001:db8:1::1/128 dev lo
      ip route add 198.51.100.0/24 via 192.0.2.2
      mount --bind ${write("resolv.conf", "nameserver ::1\n")} /etc/resolv.conf`);
    await client.shell(`
      ip address add 192.0.2.2/24 dev eth0; ip address add 198.51.100.2/32 dev lo
      ip address add 2001:db8::2/64 dev eth0 nodad
      ip route add 203.0.113.0/24 via 192.0.2.1; ip route add 2001:db8:1::/64 via 2001:db8::1`);
    const flags = ["-dns-addr=[::]:53", `-rpc-addr=unix:${unix.path}`];
    dns = server.start(ours.executable, ...ours.words, "dns", ...flags);
    await dns.sees("DNS for serf.");
  });
  afterAll(async () => {
    await Promise.all([server.close(), client.close(), rpc.close()]);
    rmSync(directory, { recursive: true, force: true });
  });

  it("answers forward and reverse lookups from glibc", async () => {
    const hosts = async (name: string): Promise<readonly string[]> =>
      (await server.run("getent", "hosts", name)).trim().split(/\s+/);

    const all = await server.run("getent", "ahosts", "web.service.serf");

    expect(all.match(/STREAM/g)).toHaveLength(MEMBER_COUNT);
    expect(await hosts(`${hostName(1)}.node.serf`)).toContain("127.1.0.1");
    expect(await hosts("127.1.0.1")).toEqual(["127.1.0.1", `${hostName(1)}.node.serf`]);
    expect(await hosts("fd00::3")).toEqual(["fd00::3", `${hostName(3)}.node.serf`]);
  });

  it("returns SRV targets that Node can resolve", async () => {
    const script = `const dns = require("node:dns/promises");
      (async () => {
        const addresses = new Set();
        for (const { name } of await dns.resolveSrv("_web._tcp.service.serf")) {
          addresses.add((await dns.lookup(name)).address);
        }
        console.log(addresses.size, (await dns.resolveSrv("_few._tcp.service.serf")).length);
      })()`;

    expect(await server.run(process.execPath, "-e", script)).toBe(`${MEMBER_COUNT} 7\n`);
  });

  it("gives HAProxy a stable subset of servers when the full set does not fit", async () => {
    const stats = join(directory, "haproxy.sock");
    const config = `global
  stats socket ${stats}
resolvers serf
  nameserver serf 127.0.0.1:53
  accepted_payload_size 8192
  timeout resolve 200ms
  hold valid 200ms
  hold obsolete 0
backend web
  timeout connect 1s
  timeout server 1s
  server-template web ${MEMBER_COUNT} _web._tcp.service.serf resolvers serf init-addr none
frontend web
  timeout client 1s
  bind 127.0.0.1:80
  default_backend web
`;
    const haproxyCommand = (command: string): Promise<string> =>
      connect(stats)
        .end(`${command}\n`)
        .toArray()
        .then(
          (chunks) => chunks.join(""),
          () => "",
        );
    const usable = async (): Promise<readonly string[]> =>
      (await haproxyCommand("show servers state web"))
        .split("\n")
        .map((line) => line.split(" "))
        .filter((cells) => cells[5] === "2")
        .map((cells) => cells[4] ?? "");
    const queryCount = async (): Promise<number> =>
      Number(/sent:\s+(\d+)/.exec(await haproxyCommand("show resolvers"))?.[1] ?? 0);
    const haproxy = server.start("haproxy", "-db", "-f", write("haproxy.cfg", config));

    await until("HAProxy has 80 servers", async () => (await usable()).length >= 80);
    const before = await queryCount();
    // Wait for about five more rounds of DNS resolution. In each round, HAProxy sends one query for
    // the service and up to three queries per server.
    await until("five more rounds", async () => (await queryCount()) >= before + 1_500);

    expect(await usable()).toContain("fd00::");
    expect(haproxy.output).not.toMatch(/going DOWN|is DOWN/);
    await haproxy.kill();
  });

  it("gives Prometheus all targets", async () => {
    const config = `scrape_configs:
  - job_name: web
    scrape_interval: 1h
    dns_sd_configs: [{ names: [_web._tcp.service.serf, _few._tcp.service.serf] }]
    relabel_configs: [{ action: drop }]
`;
    const prometheus = server.start(
      "prometheus",
      `--config.file=${write("prometheus.yml", config)}`,
      `--storage.tsdb.path=${join(directory, "data")}`,
    );
    const targets = (): Promise<string> =>
      server.run("curl", "-s", "127.0.0.1:9090/api/v1/targets").catch(() => "");

    await until("targets", async () => (await targets()).includes("node.serf"));

    expect((await targets()).match(/node\.serf:8080/g)).toHaveLength(MEMBER_COUNT);
    expect(await targets()).toContain(`${hostName(0)}.node.serf:80"`);
    await prometheus.kill();
  });

  const dig = (network: NetworkNamespace, ...words: readonly string[]): Promise<string> =>
    network.run("dig", "+tries=3", "+time=3", ...words);

  it("replies from the queried address, including new addresses and any loopback address", async () => {
    await server.shell("ip address add 203.0.113.2/32 dev lo");
    const targets = [
      [client, "203.0.113.1"],
      [client, "2001:db8:1::1"],
      [client, "203.0.113.2"],
      [server, "127.0.1.1"],
    ] as const;

    for (const [network, address] of targets) {
      expect(await dig(network, `@${address}`, "+short", "serf", "NS")).toMatch(/^ns\.serf\.$/m);
    }
  });

  it("limits the response size and rate for other networks, and logs a warning", async () => {
    const size = async (source: string): Promise<number> => {
      const words = [
        "@192.0.2.1",
        "-b",
        source,
        "+ignore",
        "+bufsize=16000",
        "web.service.serf",
        "SRV",
      ];
      return Number(/rcvd: (\d+)/.exec(await dig(client, ...words))?.[1]);
    };
    const manyQueries = `const socket = require("node:dgram").createSocket("udp4");
      const packet = Buffer.from("0001000000010000000000000473657266000002" + "0001", "hex");
      socket.bind(0, "198.51.100.2", () => {
        for (let count = 0; count < 200; count += 1) socket.send(packet, 53, "192.0.2.1");
      });
      socket.on("message", (answer) => answer[2] & 2 && process.exit(console.log("truncated")));`;

    expect(await size("192.0.2.2")).toSatisfy((bytes: number) => bytes > 8_000 && bytes <= 8_192);
    expect(await size("198.51.100.2")).toSatisfy(
      (bytes: number) => bytes > 1_100 && bytes <= 1_232,
    );
    expect(await client.run(process.execPath, "-e", manyQueries)).toBe("truncated\n");
    await dns.sees("rate limiting UDP queries from other networks, for example from 198.51.100.2");
    expect(dns.output).toContain("Warning: DNS listens at [::]:53 and has no authentication");
  });

  it("survives a query from port 0 and a one-byte packet while no agent is connected", async () => {
    const lonely = server.start(ours.executable, ...ours.words, "dns", "-dns-addr=127.0.0.1:54");
    await lonely.sees("DNS for serf.");
    // Sending from port 0 needs a raw socket, so the script builds a UDP header without a checksum.
    const script = `use Socket; socket(S, AF_INET, SOCK_RAW, 17) or die;
      for ([0, pack("H*", "00010000000100000000000004736572660000020001")], [9, "x"]) {
        my ($from, $data) = @$_;
        send(S, pack("n4", $from, 54, 8 + length $data, 0) . $data, 0, sockaddr_in(0, INADDR_LOOPBACK)) or die;
      }`;

    await server.run("perl", "-e", script);

    expect(await dig(server, "@127.0.0.1", "-p54", "serf", "NS")).toContain("status: SERVFAIL");
    expect(lonely.output).not.toContain("DNS: ");
  });
});
