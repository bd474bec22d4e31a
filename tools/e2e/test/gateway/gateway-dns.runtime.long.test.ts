/** Tests every DNS record type with `dig` over UDP and TCP, and tests the system resolver. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { canCreateNamespaces } from "@x/test-support/network-namespace";
import { outputOf, RunningProgram } from "@x/test-support/running-program";
import { ourProgram, programOnPath, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
const hostile = "x; } server evil";

describe.skipIf(reference === undefined || programOnPath("dig", "bind9-dnsutils") === undefined)(
  "DNS",
  () => {
    const group = new AgentGroup();
    let own: AgentProcess;
    let beside: RunningProgram;
    const ports: string[] = [];

    beforeAll(async () => {
      if (reference === undefined) return;
      const port = String(await freePort());
      const tags = ["-tag=role=web", "-tag=port=80", `-tag=motto=${hostile}`];
      const flags = [...tags, `-dns-addr=127.0.0.1:${port}`];
      own = await group.start(ours, { node: "Web.1", flags });
      const other = await group.start(reference, { node: "other", flags: [`-join=${own.bind}`] });
      beside = RunningProgram.serf(ours, [
        "dns",
        "-dns-addr=127.0.0.1:0",
        `-rpc-addr=${other.rpc}`,
      ]);
      ports.push(port, await beside.sees(/at 127\.0\.0\.1:(\d+)/));
      await other.lists({ "Web.1": "alive", other: "alive" });
    });
    afterAll(async () => {
      await beside?.kill("SIGINT");
      await group.close();
    });

    it("keeps running after SIGHUP as a sidecar", async () => {
      beside?.signal("SIGHUP");
      await beside?.sees("SIGHUP is ignored");

      const question = ["@127.0.0.1", "-p", ports[1] ?? "", "+short", "other.node.serf"];
      expect(await outputOf("dig", question)).toBe("127.0.0.1\n");
    });

    it.each([
      ["in our agent", 0, "+notcp"],
      ["in our agent", 0, "+tcp"],
      ["as a sidecar for HashiCorp Serf", 1, "+notcp"],
      ["as a sidecar for HashiCorp Serf", 1, "+tcp"],
    ])("answers dig %s (%i, %s)", async (_, index, way) => {
      const dig = async (...words: readonly string[]): Promise<readonly string[]> => {
        const server = ["@127.0.0.1", "-p", ports[index] ?? "", "+short", way];
        return (await outputOf("dig", [...server, ...words])).trim().split("\n");
      };

      expect(await dig("web\\.1.node.serf", "A")).toEqual(["127.0.0.1"]);
      expect(await dig("web.1.node.serf", "AAAA")).toEqual([""]);
      expect(await dig("WEB.1.node.serf", "TXT")).toEqual([
        `"motto=${hostile}"`,
        '"port=80"',
        '"role=web"',
      ]);
      expect(await dig("_web._tcp.service.serf", "SRV")).toEqual(["1 1 80 Web.1.node.serf."]);
      expect(await dig("web.service.serf", "A")).toEqual(["127.0.0.1"]);
      expect(await dig("80.port.tag.serf", "A")).toEqual(["127.0.0.1"]);
      expect((await dig("-x", "127.0.0.1")).toSorted()).toEqual([
        "Web.1.node.serf.",
        "other.node.serf.",
      ]);
      expect(await dig("serf", "NS")).toEqual(["ns.serf."]);
      expect((await dig("serf", "SOA"))[0]).toMatch(/^ns\.serf\. hostmaster\.serf\. \d+/);
    });

    it.runIf(canCreateNamespaces())("responds from the address of an idle bridge", async () => {
      // A bridge whose only port is down has no carrier, like Docker's without containers. The
      // agent cannot run `ip`, as in our image. `dig` ignores a response from another address.
      // An idle address that nobody has queried must not hide a new active one.
      // A client at a loopback address must also reach a new idle address.
      // At the end, hundreds of idle addresses must not take the socket of an active one.
      const script = `
      idle() {
        ip link add "$1" type bridge && ip link add "$1-a" type veth peer name "$1-b"
        ip link set "$1-a" master "$1" && ip address add "$2/24" dev "$1" && ip link set "$1" up
        until ip link show "$1" | grep -q 'state DOWN'; do sleep 0.05; done
      }
      ask() { dig +short +tries=1 +time=10 -p 8600 -b 10.99.0.1 "@$1" db-1.node.serf; }
      ip link set lo up && ip address add 10.99.0.1/32 dev lo && idle early 10.99.1.1
      unshare --mount sh -c 'mount --bind /dev/null "$(command -v ip)" && exec "$@"' sh \\
        "$@" agent -node=db-1 -bind=127.0.0.1:7946 -dns-addr=0.0.0.0:8600 >/dev/null &
      agent=$!
      for _ in $(seq 200); do "$@" members >/dev/null && break; sleep 0.05; done
      ask 10.99.1.1
      idle late 10.99.2.1 && ask 10.99.2.1
      idle unused 10.99.4.1 && ip address add 10.99.5.1/32 dev lo && ask 10.99.5.1
      idle last 10.99.6.1 && dig +short +tries=1 +time=5 -p 8600 -b 127.0.0.1 @10.99.6.1 db-1.node.serf
      seq 300 | awk '{ print "address add 10.96." int($1 / 250) "." $1 % 250 "/32 dev late" }' | ip -batch -
      ip address add 10.99.3.1/32 dev lo && dig +short +tries=8 +time=1 -p 8600 -b 10.99.0.1 @10.99.3.1 db-1.node.serf | tail -n 1
      kill -9 $agent`;
      const words = ["--net", "sh", "-c", script, "sh", ours.executable, ...ours.words];

      expect(await outputOf("unshare", words)).toBe("127.0.0.1\n".repeat(5));
    });

    it.runIf(canCreateNamespaces())("answers the system's resolver", async () => {
      const directory = mkdtempSync(join(tmpdir(), "serf-resolver-"));
      writeFileSync(join(directory, "resolv.conf"), "nameserver 127.0.0.1\n");
      // Private namespaces let the test bind port 53 and replace /etc/resolv.conf.
      const script = `
      ip link set lo up && ip address add 10.99.0.1/32 dev lo
      mount --bind "${join(directory, "resolv.conf")}" /etc/resolv.conf
      "$@" agent -node=db-1 -bind=10.99.0.1:7946 -dns-addr=127.0.0.1:53 -tag=role=db >"${directory}/log" &
      agent=$!
      for _ in $(seq 200); do getent hosts db-1.node.serf && break; sleep 0.05; done
      getent ahosts db.service.serf | head -1
      getent hosts 10.99.0.1
      kill -9 $agent`;
      const words = ["--net", "--mount", "sh", "-c", script, "sh", ours.executable, ...ours.words];
      try {
        const output = await outputOf("unshare", words);

        expect(output.replaceAll(/ +/g, " ")).toBe(
          "10.99.0.1 db-1.node.serf\n10.99.0.1 STREAM db.service.serf\n10.99.0.1 db-1.node.serf\n",
        );
      } finally {
        rmSync(directory, { recursive: true, force: true });
      }
    });
  },
);
