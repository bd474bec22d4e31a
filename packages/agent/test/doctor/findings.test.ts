import { describe, expect, it } from "vitest";
import { parseChains } from "../../src/doctor/collect/firewall-chains.ts";
import type {
  DoctorFacts,
  JoinAttempt,
  ObservedMember,
} from "../../src/doctor/facts/doctor-facts.ts";
import { failedPings, loggedJoinAttempts } from "../../src/doctor/facts/log-parser.ts";
import {
  all,
  b,
  brief,
  c,
  d,
  diagnosis,
  find,
  logOf,
  member,
  network,
  onlyB,
  path,
  self,
} from "../support/doctor-fixtures.ts";

describe("connectivity diagnosis", () => {
  it("reports nothing for a healthy cluster, or for members that left", () => {
    const gone = member("gone", 9, { status: "left" });

    expect(find()).toEqual([]);
    expect(find({ paths: [path(b), path(gone, { tcp: "refused", udp: "lost" })] })).toEqual([]);
    // TCP connects but UDP gets no response, as if an agent of another cluster had reused the
    // address of the member that left.
    expect(find({ paths: [path(b), path(gone, { udp: "lost" })] })).toEqual([]);
  });

  it("reports which member has taken over a failed member's address", () => {
    const former = { ...b, name: "former", status: "failed" as const };
    const members = [self, b, c, d, former];

    expect(
      find({ members, paths: [path(b), path(former, { tcp: "untried", udp: "lost" })] }),
    ).toEqual([
      expect.objectContaining({
        problem: "former is gone, and another member has the address now.",
        evidence: `${b.address}:7946 now belongs to b.`,
        fix: expect.stringMatching(/^serf force-leave -prune former /) as string,
      }),
    ]);
  });

  it.each([
    ["this agent's own address", self.address, "on b and here"],
    ["loopback", "127.0.0.1", "on b,"],
    ["loopback of IPv6", "::1", "on b,"],
  ])("suggests -advertise and -iface for a member that advertises %s", (_, address, place) => {
    const twin = { ...b, address, status: "failed" as const };

    const findings = find({ members: [self, twin], paths: [path(twin, { udp: "lost" })] });

    expect(findings).toMatchObject([{ kind: "private-address", member: "b" }]);
    expect(findings[0]?.fix).toMatch(
      new RegExp(`^serf agent -advertise=ADDRESS .*# ${place}.*-iface`),
    );
  });

  it("treats a failed member at this agent's address as replaced if peers can reach this agent", () => {
    const former = { ...self, name: "former", status: "failed" as const };
    const paths = [path(b), path(former, { tcp: "untried", udp: "lost" })];

    expect(find({ members: [self, b, former], paths })).toMatchObject([
      { fix: expect.stringMatching(/^serf force-leave -prune former /) as string },
    ]);
  });

  it("reports nothing for a responsive member on loopback", () => {
    const local = { ...b, address: "127.0.0.1", port: 7_947 };

    expect(find({ members: [self, local], paths: [path(local)] })).toEqual([]);
  });

  it("reports blocked inbound UDP once, even if only some peers reveal the direction", () => {
    const paths = [
      path(b, { udp: "inward-lost" }),
      path(c, { udp: "inward-lost" }),
      path(d, { udp: "lost" }),
    ];

    expect(brief({ paths })).toEqual([
      "udp-blocked a: nft insert rule inet filter input udp dport 7946 accept",
    ]);
  });

  it("does not mistake a flapping member for a partition", () => {
    const paths = [path({ ...b, status: "failed" }), path(c), path(d)];
    const line =
      "[WARN] serf: b has failed 2 times in a row: it counts as failed until it has been well for 30s";

    expect(find({ paths })).toMatchObject([{ kind: "split" }]);
    expect(find({ paths, ...logOf(line) })).toMatchObject([{ kind: "slow", member: "b" }]);
  });

  it("blames this machine if all paths share a symptom, and the peer otherwise", () => {
    expect(brief({ paths: all({ udp: "outward-lost" }), healthScore: 7 })).toEqual([
      "udp-blocked a: nft insert rule inet filter output udp sport 7946 accept",
    ]);
    expect(brief({ paths: onlyB({ udp: "outward-lost" }) })).toEqual([
      "udp-blocked b: nft insert rule inet filter input udp dport 7946 accept",
    ]);
    expect(brief({ paths: all({ tcp: "unanswered" }) })).toEqual([
      "tcp-blocked a: nft insert rule inet filter output tcp dport 7946 accept",
    ]);
  });

  it("still detects a local problem when a member is down", () => {
    const paths = [
      path(b, { udp: "inward-lost" }),
      path(c, { udp: "inward-lost" }),
      path(d, { udp: "lost", tcp: "refused" }),
    ];

    expect(find({ paths }).map(({ kind, member: who }) => `${kind} ${who}`)).toEqual([
      "udp-blocked a",
      "unreachable-address d",
    ]);
  });

  it("reports the direction of total packet loss, without calling a live member down", () => {
    const cut = (udp: "inward-lost" | "outward-lost" | "lost") =>
      find({ paths: onlyB({ udp, tcp: "unanswered", worksWithOthers: true }) }).flatMap(
        ({ problem, fix }) => [problem, fix.split(/[;,]/)[0]],
      );

    expect([...cut("inward-lost"), ...cut("outward-lost"), ...cut("lost")]).toEqual([
      "Packets from b reach other members, but not this agent.",
      "nft insert rule inet filter input ip saddr 10.0.0.2 accept    # here",
      "Packets from this agent do not reach b, though packets from other members do.",
      "nft insert rule inet filter input ip saddr 10.0.0.1 accept    # on b",
      "Packets between this agent and b are lost in both directions, though other members reach both.",
      "nft insert rule inet filter input ip saddr 10.0.0.2 accept    # here",
    ]);
  });

  it("does not blame this machine if only two of three paths are broken", () => {
    const cut = { udp: "lost", tcp: "unanswered", worksWithOthers: true } as const;

    expect(find({ paths: [path(b, cut), path(c, cut), path(d)] })).toMatchObject([
      { member: "b" },
      { member: "c" },
    ]);
  });

  it("targets the local firewall's chains, and uses iptables for iptables chains", () => {
    const chains = parseChains(
      "table ip filter {\n\tchain INPUT {\n\t\ttype filter hook input priority filter; policy drop;\n\t}\n" +
        "\tchain ufw-user {\n\t}\n}\ntable inet host {\n\tchain in {\n\t\ttype filter hook input priority 0;\n\t}\n}\n",
    );

    expect(brief({ paths: all({ udp: "inward-lost" }), network: { ...network, chains } })).toEqual([
      "udp-blocked a: iptables -t filter -I INPUT -p udp --dport 7946 -j ACCEPT && nft insert rule inet host in udp dport 7946 accept",
    ]);
  });

  it("suggests -packet-size only if all members support it and TCP is unaffected", () => {
    const paths = onlyB({ passingBytes: 1_050 });

    expect(brief({ paths, canShrinkPackets: true })).toEqual([
      "large-packets-lost b: serf agent -packet-size=1050 ...",
    ]);
    expect(brief({ paths, canShrinkPackets: true, areStreamsLost: true })).toEqual([
      "large-packets-lost b: ip link set dev ens5 mtu 1078",
    ]);
    expect(brief({ paths, canShrinkPackets: false })).toEqual([
      "large-packets-lost b: ip link set dev ens5 mtu 1078",
    ]);
  });

  it("never suggests an MTU below the IPv6 minimum in an IPv6 cluster", () => {
    const onIpv6 = (passingBytes: number, change: Partial<DoctorFacts>): string[] =>
      brief({
        self: { ...self, address: "fd00::1" },
        network: { ...network, interfaces: new Map([["fd00::1", "ens5"]]) },
        paths: [path({ ...b, address: "fd00::2" }, { passingBytes }), path(c)],
        ...change,
      }).map((line) => line.replace("large-packets-lost b: ", ""));

    expect([
      ...onIpv6(1_232, { canShrinkPackets: false }),
      ...onIpv6(1_050, { canShrinkPackets: true }),
      ...onIpv6(1_050, { canShrinkPackets: false }),
      ...onIpv6(1_050, { canShrinkPackets: true, areStreamsLost: true }),
      ...onIpv6(700, { canShrinkPackets: true }),
    ]).toEqual([
      "ip link set dev ens5 mtu 1280",
      "serf agent -packet-size=1050 ...",
      "ip route get fd00::2",
      "ip route get fd00::2",
      "ip route get fd00::2",
    ]);
  });

  it("reports a peer as slow relative to other peers, and this agent as slow by its health score", () => {
    expect(brief({ paths: onlyB({ delayMs: 1_500 }) })).toEqual(["slow b: top"]);
    expect(brief({ paths: all({ delayMs: 1_500 }) })).toEqual([]);
    expect(brief({ healthScore: 5 })).toEqual(["slow a: top"]);
  });
});

describe("a jump of a Lamport clock", () => {
  it("is reported before the unresponsive members that it may explain", () => {
    const kinds = find({ lamportTime: 2e14, paths: onlyB({ udp: "lost" }) }).map(
      ({ kind }) => kind,
    );

    expect(kinds).toEqual(["clock-jump", "udp-blocked"]);
    expect(find({ lamportTime: 5e9 })).toEqual([]);
  });
});

describe("address diagnosis", () => {
  const silent = { udp: "lost", tcp: "unanswered" } as const;

  it("treats an unresponsive member as down unless there is evidence of a wrong address", () => {
    const docker = member("b", 2, { address: "172.17.0.2" });
    const seen = { unknownTcpPeers: ["10.0.0.7"], respondingAddresses: new Set(["10.0.0.7:7946"]) };
    const members = [self, { ...b, status: "failed" }, c, d];

    expect(brief({ members, paths: onlyB(silent) }, "127.0.0.1:7374")).toEqual([
      "unreachable-address b: serf force-leave -rpc-addr=127.0.0.1:7374 -prune b",
    ]);
    expect(brief({ paths: onlyB(silent), ...seen })).toEqual([
      "unreachable-address b: serf agent -advertise=10.0.0.7:7946 ...",
    ]);
    expect(brief({ paths: [path(docker, silent), path(c)] })).toEqual([
      "private-address b: serf agent -advertise=ADDRESS ...",
    ]);
    expect(brief({ paths: [path(docker), path(c)] })).toEqual([]);
  });

  it.each([
    ["10.0.2.15", "10.0.0.3", "private-address"],
    ["10.0.2.41", "10.0.0.3", "unreachable-address"],
    ["172.17.4.9", "172.17.4.10", "unreachable-address"],
  ])(
    "reports a failed member at %s, beside a healthy one at %s, as %s",
    (failed, healthy, kind) => {
      const paths = [
        path({ ...b, address: failed, status: "failed" }, { tcp: "unanswered", udp: "lost" }),
        path({ ...c, address: healthy }),
      ];

      expect(find({ paths })).toMatchObject([{ kind }]);
    },
  );

  it("lists a member that accepts TCP connections without serving them as not checked", () => {
    expect(diagnosis({ paths: onlyB({ tcp: "silent" }) })).toMatchObject({
      findings: [],
      unchecked: [expect.stringMatching(/^TCP connections to b,/)],
    });
  });

  it("reports a rejected agent even if many later ones have joined since", () => {
    const rejected = (address: string): string =>
      `[ERR] memberlist: failed to receive: No installed keys could decrypt the message from=${address}:40000`;
    const repaired = [11, 12, 13, 14, 15].flatMap((number) => [
      rejected(`10.0.0.${number}`),
      `[INFO] serf: EventMemberJoin: web-${number} 10.0.0.${number}`,
    ]);

    expect(find(logOf(rejected("10.0.0.9"), ...repaired))).toMatchObject([
      { kind: "other-key", member: "an agent at 10.0.0.9" },
    ]);
  });

  it("suggests a firewall rule even if the known chains belong to the other IP family", () => {
    const chains = [{ family: "ip6", table: "filter", name: "INPUT", hook: "input" }] as const;
    const paths = onlyB({ udp: "inward-lost", tcp: "unanswered", worksWithOthers: true });

    expect(brief({ paths, network: { ...network, chains } })).toEqual([
      "not-heard b: nft insert rule inet filter input ip saddr 10.0.0.2 accept",
    ]);
  });

  it("reports a wrong local address once, but accepts a working NAT address", () => {
    const moved = {
      ...network,
      interfaces: new Map([["10.0.0.9", "ens5"]]),
      tcp: "unanswered",
      sourceAddress: "10.0.0.9",
    } as const;

    expect(brief({ paths: all({ udp: "lost" }), network: moved })).toEqual([
      "unreachable-address a: serf agent -advertise=10.0.0.9:7946 ...",
    ]);
    expect(brief({ network: moved })).toEqual([]);
  });

  it("also suggests opening TCP if no datagram arrives, because inbound TCP cannot be tested", () => {
    const [finding] = find({ paths: all({ udp: "lost" }), network });

    expect(finding?.problem).not.toContain("TCP works");
    expect(finding?.fix).toMatch(/udp dport 7946 accept.*tcp dport 7946 accept/s);
  });

  it("suspects a firewall if connections time out, but not if they are refused", () => {
    const about = (tcp: "unanswered" | "refused") =>
      find({ paths: [path(b), path(c), path({ ...d, status: "failed" }, { udp: "lost", tcp })] });

    expect(about("unanswered")).toMatchObject([
      {
        problem: "d is down or unreachable: the machine is off, or a firewall blocks port 7946.",
        fix: expect.stringContaining("open port 7946 for TCP and UDP") as string,
      },
    ]);
    expect(JSON.stringify(about("refused"))).not.toMatch(/firewall|open port/);
  });

  it("reports a member known only from the snapshot as missing", () => {
    const paths = [path(b), path(member("db", 5, { status: "missing" }), { tcp: "refused" })];

    expect(find({ paths })).toMatchObject([
      { member: "db", problem: expect.stringMatching(/^db is missing/) as string },
    ]);
  });
});

describe("a cluster that was joined over a VPN", () => {
  const vpn = { ...network, sourceAddress: undefined, seedSource: "100.64.0.3" };
  const silent = { udp: "lost", tcp: "unanswered" } as const;

  it.each([
    ["alone at its site", all(silent)],
    ["at a site with another member", [path(b), path(c, silent), path(d, silent)]],
  ])("names the LAN address of an agent that is %s, and advises no join", (_, paths) => {
    expect(brief({ paths, network: vpn })).toEqual([
      "unreachable-address a: serf agent -advertise=100.64.0.3:7946 ...",
    ]);
    expect(find({ paths, network: vpn })[0]?.problem).toContain("10.0.0.1:7946");
  });

  it.each<[string, Partial<DoctorFacts>]>([
    ["the user has set it", { settings: { bind: "", advertise: "10.0.0.1", keyringFile: "" } }],
    ["the seed is reached from it", { network: { ...vpn, seedSource: self.address } }],
    ["the other machines refuse connections", { paths: all({ udp: "lost", tcp: "refused" }) }],
    ["the seed's ack arrives", { paths: [path(b, { ...silent, seedAddress: "100.64.0.1:7946" })] }],
    ["every member responds", { paths: all({}) }],
  ])("does not blame the agent's address if %s", (_, change) => {
    expect(brief({ paths: all(silent), network: vpn, ...change }).join()).not.toContain(
      "unreachable-address a:",
    );
  });

  describe("whose seed is reached over IPv6", () => {
    const overIpv6 = { ...vpn, seedSource: "fd00::1" };
    const paths = [path(b), path(c, silent), path(d, silent)];
    const joined = (...addresses: string[]): JoinAttempt[] =>
      addresses.map((address) => ({ text: "seed", address, kind: "joined", message: "" }));

    it("names the LAN address if the seed has no IPv4 address", () => {
      const joinAttempts = joined("[fd00::2]:7946");

      expect(find({ paths, network: overIpv6, joinAttempts })).toMatchObject([
        { kind: "unreachable-address", member: "a" },
      ]);
    });

    it("reports the partition if the seed's name is merely dual-stack", () => {
      const joinAttempts = joined("[fd00::2]:7946", `${b.address}:7946`);

      expect(find({ paths, network: overIpv6, joinAttempts })).toMatchObject([{ kind: "split" }]);
    });
  });
});

describe("IP family diagnosis", () => {
  const onIpv6 = (to: ObservedMember): ObservedMember => ({ ...to, address: `fd00::${to.name}` });
  const having = (...addresses: string[]): DoctorFacts["network"] => ({
    ...network,
    interfaces: new Map(["127.0.0.1", "fe80::1", ...addresses].map((each) => [each, "ens5"])),
    sourceAddress: addresses[0],
  });

  it("reports one finding if some members cannot reach a dual-stack agent's address", () => {
    const failed = { ...onIpv6(d), status: "failed" };
    const paths = [path(b), path(onIpv6(c), { udp: "lost" }), path(failed, { udp: "lost" })];

    expect(brief({ paths, network: having("10.0.0.1", "fd00::a") })).toEqual([
      "unreachable-address a: serf agent '-advertise=[fd00::a]:7946' ...",
    ]);
  });

  it("reports a missing IP family once, without hiding other problems", () => {
    const silent = { udp: "lost", tcp: "unanswered" } as const;
    const stopped = path({ ...onIpv6(d), status: "failed" }, { udp: "lost", tcp: "refused" });
    const found = find({
      self: onIpv6(self),
      network: having("fd00::a", "172.17.0.1"),
      paths: [
        path(b, { ...silent, udp: "inward-lost" }),
        path({ ...c, status: "failed" }, silent),
        stopped,
      ],
    });

    expect(found.map(({ problem }) => problem)).toEqual([
      "This machine has no IPv4, so it cannot reach the members that advertise an IPv4 address: b, c.",
      "d is down: the machine is up, but no agent is running.",
    ]);
    expect(found[0]?.fix).toMatch(
      /^serf agent -advertise=ADDRESS .* on b, c, with that machine's IPv6 .*first stop the agent, and wait/,
    );
  });

  it("blames the local firewall if datagrams of both families are lost", () => {
    const paths = [b, onIpv6(c)].map((to) => path(to, { udp: "inward-lost" }));

    expect(find({ paths, network: having("10.0.0.1", "fd00::a") })).toMatchObject([
      { kind: "udp-blocked", member: "a" },
    ]);
  });

  it("reports no mismatch if both families work, even when a member is down", () => {
    const paths = [
      path(onIpv6(b)),
      path({ ...onIpv6(c), status: "failed" }, { udp: "lost", tcp: "unanswered" }),
      path(d),
    ];

    expect(brief({ paths, network: having("10.0.0.1", "fd00::a") })).toEqual([
      "unreachable-address c: serf force-leave -prune c",
    ]);
  });
});

describe("an agent that has restarted under a new name", () => {
  it("does not blame a firewall while its former name is still listed as alive", () => {
    const former = path(member("former", 1), { udp: "outward-lost" });

    expect(brief({ paths: [path(b), former] })).toEqual([
      "unreachable-address former: serf doctor",
    ]);
  });
});

describe("a member that is still alive at the end of the run", () => {
  const silent = { udp: "lost", tcp: "unanswered" } as const;

  it.each([
    ["it does not respond", onlyB(silent)],
    ["a firewall rejects connections", onlyB({ udp: "lost", tcp: "refused" })],
    ["TCP could not be tested", onlyB({ udp: "lost", tcp: "untried" })],
    ["several members do not respond", [path(b, silent), path(c, silent), path(d)]],
    ["no member responds", all(silent)],
    ["it advertises this agent's address", [path({ ...b, address: self.address }, silent)]],
  ])("is not reported as down or suggested for force-leave if %s", (_, paths) => {
    const found = find({ paths });

    expect(found).toHaveLength(1);
    expect(JSON.stringify(found)).not.toMatch(/force-leave|\bdown\b/);
  });

  it.each(["unanswered", "refused"] as const)(
    "is left out of the remedy for a failed member (%s)",
    (tcp) => {
      const paths = [b, { ...c, status: "failed" }].map((to) => path(to, { udp: "lost", tcp }));

      const fixes = find({ paths: [...paths, path(d)] }).map(({ fix }) => fix);

      expect(fixes.join(" ").match(/force-leave -prune \S+/g)).toEqual(["force-leave -prune c"]);
    },
  );
});

describe("the remedy for many dead members", () => {
  const dead = Array.from({ length: 40 }, (_, at) =>
    member(`dead-${at}`, 10 + at, { status: "failed" }),
  );
  const living = Array.from({ length: 150 }, (_, at) => path(member(`m${at}`, 100 + at)));

  it.each([
    ["whose machines run", "refused", living],
    ["whose machines are off", "unanswered", living],
    ["who are most of the cluster", "unanswered", living.slice(0, 3)],
    [
      "whose addresses others have",
      "untried",
      dead.map((_, at) => path(member(`m${at}`, 10 + at))),
    ],
  ] as const)("lists all members %s", (_, tcp, others) => {
    const found = find({ paths: [...others, ...dead.map((to) => path(to, { udp: "lost", tcp }))] });

    expect(found).toHaveLength(1);
    expect(found[0]?.fix).toContain(
      `for name in ${dead.map(({ name }) => name).join(" ")}; do serf force-leave -prune -- "$name"; done`,
    );
  });
});

describe("join diagnosis", () => {
  const attempt = (kind: JoinAttempt["kind"]): JoinAttempt => ({
    text: "seed",
    address: "10.0.0.2:7946",
    kind,
    message: "no",
  });

  it("reports an agent that has contacted nobody, although no join has failed", () => {
    const readiness = {
      isReady: false,
      reason: "no seed was found",
      isToldWhereToJoin: true,
      hasMetOthers: false,
      isInDoubt: true,
      joinAddresses: [],
      missingMembers: [],
      suspects: [],
    };

    expect(find({ paths: [], readiness })).toMatchObject([
      {
        problem: expect.stringContaining("has not contacted any other member") as string,
        evidence: expect.stringContaining(readiness.reason) as string,
      },
    ]);
    expect(find({ paths: [], readiness: { ...readiness, isInDoubt: false } })).toEqual([]);
  });

  it("reports a wrong key in preference to a dead seed, with or without a keyring file", () => {
    const joinAttempts = [
      { ...attempt("refused"), address: "10.0.0.3:7946" },
      attempt("wrong-key"),
    ];
    const settings = { bind: "", advertise: "", keyringFile: "/etc/serf/keyring" };

    expect(brief({ paths: [], joinAttempts })).toEqual([
      "other-key a: serf agent -encrypt=KEY ...",
    ]);
    expect(brief({ paths: [], joinAttempts, settings })).toEqual([
      "other-key a: serf keys -install=KEY && serf keys -use=KEY",
    ]);
  });

  it("does not advise changing a keyring on a container's read-only mount", () => {
    const host = {
      isLinux: true,
      pid: 1,
      userId: 1,
      unwritable: [],
      unchecked: [],
      isKeyringMounted: true,
    };

    expect(brief({ paths: [], joinAttempts: [attempt("wrong-key")], host })).toEqual([
      "other-key a: serf keys -list",
    ]);
  });

  it("advises removing the retired key from a keyring, on either side of a missed rotation", () => {
    const settings = { bind: "", advertise: "", keyringFile: "/etc/serf/keyring" };
    const rejected = { paths: [], joinAttempts: [attempt("wrong-key")] };
    const rotation = /-install=KEY.*-use=KEY.*serf keys -remove=OLD_KEY$/;

    expect(find({ ...rejected, settings })[0]?.fix).toMatch(rotation);
    expect(find({ paths: onlyB({ udp: "lost", refusal: "key" }) })[0]?.fix).toMatch(rotation);
    expect(find(rejected)[0]?.fix).not.toContain("-remove");
  });

  it("blames this agent's key only if a majority rejects it, counting untested members", () => {
    const paths = all({ udp: "lost", refusal: "key" });
    const blamed = (...well: ObservedMember[]): string[] =>
      find({ paths, members: [self, b, c, d, ...well] }).map((finding) => finding.member);

    expect(blamed(member("e", 5))).toEqual(["a"]);
    expect(blamed(member("e", 5), member("f", 6))).toEqual(["b", "c", "d"]);
  });

  it("suggests removing the agent's key if the cluster is unencrypted", () => {
    const failing = (message: string): string[] =>
      brief({ paths: [], joinAttempts: [{ ...attempt("wrong-key"), message }] });
    const plain = "Encryption is configured but remote state is not encrypted";
    const [without, withKey] = ["serf agent ...", "serf agent -encrypt=KEY ..."];

    expect([
      ...failing(plain),
      ...failing("remote error: Remote state is encrypted and encryption is not configured"),
      ...brief({ paths: all({ udp: "lost", refusal: "key", hasNoKey: true }) }),
      ...failing(`remote error: ${plain}`),
    ]).toEqual([without, without, without, withKey].map((fix) => `other-key a: ${fix}`));
  });

  it("shows a retry_join command and its errors only in the restricted evidence", () => {
    const failed = { text: "exec:seeds --token=s3cret", address: "", message: "bad s3cret" };
    const [finding] = find({ paths: [], joinAttempts: [{ ...failed, kind: "unresolved" }] });

    expect(finding).toMatchObject({ quotesLog: true, evidence: expect.stringContaining("seeds") });
    expect(JSON.stringify({ ...finding, evidence: "" })).not.toContain("s3cret");
  });

  it("reports nothing for a seed that was joined at its second address", () => {
    const address = "[fd00::2]:7946";
    const joinAttempts = [{ ...attempt("joined"), address }];

    expect(brief({ joinAttempts, respondingAddresses: new Set([address]) })).toEqual([]);
  });

  it("adds a note instead of a finding for an agent that is alone", () => {
    const gone = path(member("gone", 9, { status: "left" }), { tcp: "refused", udp: "lost" });
    const note = expect.stringMatching(/is alone.*'serf join -rpc-addr=db:7373 ADDRESS'/) as string;

    for (const paths of [[], [gone]]) {
      expect(diagnosis({ paths }, "db:7373")).toMatchObject({ findings: [], unchecked: [note] });
    }
    expect(diagnosis().unchecked).toEqual([]);
    const failed = path({ ...b, status: "failed" }, { tcp: "refused", udp: "lost" });
    expect(diagnosis({ paths: [failed] }).unchecked).toEqual([]);
    expect(diagnosis({ paths: [], joinAttempts: [attempt("refused")] }).unchecked).toEqual([]);
  });

  it("ignores a spare seed that is down, but reports a seed that runs outside the cluster", () => {
    const joinAttempts = [{ ...attempt("refused"), address: "10.0.0.8:7946" }];

    expect(brief({ joinAttempts })).toEqual([]);
    expect(brief({ joinAttempts, respondingAddresses: new Set(["10.0.0.8:7946"]) })).toEqual([
      "split a: serf join 10.0.0.8:7946",
    ]);
  });

  it("reads join failures from HashiCorp Serf's log until a join succeeds", () => {
    const failed =
      "[WARN] agent: Join failed: 2 errors occurred:\n\t* Failed to join 10.0.0.2: dial tcp 10.0.0.2:7946: connect: connection refused\n" +
      "\t* Failed to resolve seed: lookup seed: no such host\n\n, retrying in 30s";

    expect(
      loggedJoinAttempts(logOf(failed).log).map(({ kind, text }) => `${kind} ${text}`),
    ).toEqual(["refused 10.0.0.2", "unresolved seed"]);
    expect(
      loggedJoinAttempts(
        logOf(failed, "[INFO] agent: Join completed. Synced with 1 initial agents").log,
      ),
    ).toEqual([]);
  });
});

describe("log diagnosis", () => {
  const conflict =
    "[ERR] memberlist: Conflicting address for b. Mine: 10.0.0.2:7946 Theirs: 10.0.0.9:7946 Old state: 0";
  const otherKey =
    "[ERR] memberlist: failed to receive: No installed keys could decrypt the message from=10.0.0.7:5123";
  const lines = [
    conflict,
    otherKey,
    '[ERR] memberlist: discarding packet with unacceptable label "x": from=[fd00::8]:7946',
    "[ERR] memberlist: the label is not that of this cluster from=10.0.0.6:7946",
    "[ERR] memberlist: Protocol versions of e from 10.0.0.5:7946 do not fit: x",
    "[WARN] serf: Two clusters have become one: x, y, z and 2 more joined the 7 members here",
  ];
  const kinds = (...log: readonly string[]): string[] =>
    find(logOf(...log)).map(({ kind, member: who }) => `${kind} ${who}`);

  it("reports a conflict over this agent's name only if the other address responds", () => {
    const own = logOf(conflict.replace("for b.", "for a."));

    expect(find(own)).toEqual([]);
    expect(find({ ...own, respondingAddresses: new Set(["10.0.0.9:7946"]) })).toMatchObject([
      { kind: "duplicate-name" },
    ]);
  });

  it("recognises the same messages in lower case, as memberlist 0.5.4 writes some", () => {
    const lower = lines.map((line) => line.replace(/(?<=\] ).*/, (text) => text.toLowerCase()));

    expect(kinds(...lower)).toEqual(kinds(...lines));
  });

  it("recognises the messages of both implementations, and sets quotesLog", () => {
    expect(kinds(...lines)).toEqual([
      "duplicate-name b",
      "other-key an agent at 10.0.0.7",
      "other-label an agent at fd00::8",
      "other-label an agent at 10.0.0.6",
      "other-protocol e",
      "merged x, y, z and 2 more",
    ]);
    expect(find(logOf(...lines)).every(({ quotesLog }) => quotesLog)).toBe(true);
  });

  it("ignores old lines, and errors about a peer that has since joined", () => {
    expect(kinds(...lines.map((line) => `09:00:00 ${line}`))).toEqual([]);
    expect(kinds(otherKey, "[INFO] serf: EventMemberJoin: new 10.0.0.7")).toEqual([]);
  });

  it("ignores log lines forged in an event name, even with line breaks", () => {
    const ping = "[DEBUG] memberlist: Failed UDP ping: b (timeout reached)";
    const events = [...lines, ping].flatMap((line) =>
      ["", "x\n", "x\n2026/12/18 10:00:00 "].map(
        (before) => `[INFO] agent: Received event: user-event: ${before}${line}`,
      ),
    );

    expect(kinds(...events)).toEqual([]);
    expect(failedPings(logOf(...events, ping).log)).toEqual(new Map([["b", 1]]));
  });

  it("shell-quotes member names in remedies", () => {
    expect(brief(logOf(conflict.replace("for b.", "for $(reboot) x.")))).toEqual([
      "duplicate-name $(reboot) x: serf agent '-node=$(reboot) x-2' ...",
    ]);
  });
});

describe("a seed that advertises another address than the one that was joined", () => {
  const address = "10.9.0.2:7946";
  const joinAttempts: JoinAttempt[] = [{ text: "seed", address, kind: "joined", message: "" }];
  const joined = { joinAttempts, respondingAddresses: new Set([address]) };
  const silent = { tcp: "unanswered", udp: "lost" } as const;

  it.each([
    ["has responded there", onlyB({ ...silent, seedAddress: address })],
    ["works with others", onlyB({ ...silent, seedAddress: address, worksWithOthers: true })],
    ["is the only peer", [path(b, silent)]],
  ])("is told to advertise it if it is unreachable and %s", (_, paths) => {
    expect(find({ ...joined, paths })).toMatchObject([
      { member: "b", fix: expect.stringContaining(`-advertise=${address}`) as string },
    ]);
  });

  it("is not said to respond there unless it has acked", () => {
    expect(find({ ...joined, paths: [path(b, silent)] })[0]?.evidence).toContain(
      "may simply be down",
    );
  });

  it("is not confused with another member that is down", () => {
    const paths = onlyB(silent);

    expect(find({ ...joined, paths })).toEqual(find({ paths }));
    expect(find({ ...joined, paths: [path(b)] })).toEqual([]);
  });
});
