import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { SwimError } from "../../../src/errors.ts";
import {
  resolveJoinAddress,
  type ResolveOptions,
} from "../../../src/node/lookup/resolve-join-address.ts";
import { firstNameServer } from "../../../src/node/lookup/resolv-conf.ts";
import type { JoinTarget } from "../../../src/exchange/join.ts";
import { A, AAAA, CNAME, FakeDnsServer, type Answer } from "../harness/dns-server.ts";

const FD00_1 = [0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1];

describe("resolveJoinAddress", () => {
  let directory = "";
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "swim-dns-"));
  });
  afterAll(async () => {
    await rm(directory, { recursive: true });
  });

  const systemKnows =
    (...addresses: string[]): ((hostName: string) => Promise<string[]>) =>
    () =>
      Promise.resolve(addresses);
  const systemKnowsNothing = (): Promise<string[]> =>
    Promise.reject(Object.assign(new Error("getaddrinfo ENOTFOUND"), { code: "ENOTFOUND" }));

  /** Resolves `text` against a fake DNS server that responds with `answer`. */
  const resolveWith = async (
    answer: Answer,
    text: string,
    options: Partial<ResolveOptions> = {},
  ): Promise<{ targets: JoinTarget[]; server: FakeDnsServer }> => {
    await using server = await FakeDnsServer.start(answer);
    const dnsConfigPath = join(directory, `resolv-${server.endpoint.port}`);
    await writeFile(dnsConfigPath, `# test\nnameserver 127.0.0.1:${server.endpoint.port}\n`);
    const targets = await resolveJoinAddress(text, {
      defaultPort: 7_946,
      dnsConfigPath,
      systemLookup: systemKnowsNothing,
      ...options,
    });
    return { targets, server };
  };
  const addressesOf = (targets: readonly JoinTarget[]): string[] =>
    targets.map(({ endpoint }) => endpoint.address);

  it.each([
    ["10.0.0.1", { endpoint: { address: "10.0.0.1", port: 7_946 } }],
    ["10.0.0.1:80", { endpoint: { address: "10.0.0.1", port: 80 } }],
    ["blue/10.0.0.1:80", { name: "blue", endpoint: { address: "10.0.0.1", port: 80 } }],
    ["[fd00::1]:80", { endpoint: { address: "fd00::1", port: 80 } }],
    ["[fd00::1]", { endpoint: { address: "fd00::1", port: 7_946 } }],
    ["fd00::1", { endpoint: { address: "fd00::1", port: 7_946 } }],
    ["blue/[fe80::1%eth0]:80", { name: "blue", endpoint: { address: "fe80::1%eth0", port: 80 } }],
  ])("does no lookup for the IP address %j (§9 rule 4)", async (text, expected) => {
    const systemLookup = (): never => {
      throw new Error("asked");
    };

    expect(await resolveJoinAddress(text, { defaultPort: 7_946, systemLookup })).toEqual([
      { ...expected, text },
    ]);
  });

  it("queries the first name server for A and AAAA records, and lists IPv4 first (§9 rule 4)", async () => {
    const { targets, server } = await resolveWith(
      { records: [AAAA(...FD00_1), A(10, 0, 0, 1), A(10, 0, 0, 2)] },
      "blue/seeds.example.test:99",
    );

    expect(server.questions.toSorted((left, right) => left.type - right.type)).toEqual([
      { transport: "udp", name: "seeds.example.test.", type: 1 },
      { transport: "udp", name: "seeds.example.test.", type: 28 },
    ]);
    expect(targets).toEqual(
      ["10.0.0.1", "10.0.0.2", "fd00::1"].map((address) => ({
        name: "blue",
        endpoint: { address, port: 99 },
        text: "blue/seeds.example.test:99",
      })),
    );
  });

  it("does not add a second final dot", async () => {
    const { server } = await resolveWith({ records: [A(10, 0, 0, 1)] }, "seeds.example.test.");

    expect(server.questions[0]?.name).toBe("seeds.example.test.");
  });

  it("retries a truncated response over TCP and returns every address", async () => {
    const records = Array.from({ length: 200 }, (_, index) => A(10, 0, 0, index));
    const { targets, server } = await resolveWith({ records }, "many.test");

    expect(server.questions).toContainEqual({ transport: "tcp", name: "many.test.", type: 1 });
    expect(new Set(addressesOf(targets)).size).toBe(200);
  });

  it.each<[string, Answer]>([
    ["has no address", { records: [CNAME(1, 98, 0xc0, 14)] }],
    ["does not know the name", { rcode: 3 }],
    ["refuses", { rcode: 5 }],
    ["sends nonsense", { raw: Uint8Array.of(1, 2, 3) }],
    ["is silent", { behaviour: "silent" }],
  ])("falls back to the system resolver when the server %s", async (_title, answer) => {
    const { targets, server } = await resolveWith(answer, "a.test", {
      systemLookup: systemKnows("10.9.9.9", "fd00::9"),
      // The resolver ignores a malformed response and waits until it times out, just as with a
      // silent server. Use a short timeout in both cases to keep the test fast.
      dnsTimeoutMs: answer.behaviour === "silent" || answer.raw ? 30 : 10_000,
    });

    expect(server.questions.length).toBeGreaterThan(0);
    expect(addressesOf(targets)).toEqual(["10.9.9.9", "fd00::9"]);
  });

  it("occupies only one thread of the system resolver while the server is silent", async () => {
    await using server = await FakeDnsServer.start({ behaviour: "silent" });
    const dnsConfigPath = join(directory, "resolv-silent");
    await writeFile(dnsConfigPath, `nameserver 127.0.0.1:${server.endpoint.port}\n`);
    const pending: (() => void)[] = [];
    const systemLookup = () =>
      new Promise<string[]>((resolve) => pending.push(() => resolve(["10.9.9.9"])));
    const options = { defaultPort: 1, dnsConfigPath, dnsTimeoutMs: 30, systemLookup };

    const lookups = ["a.test", "b.test", "c.test"].map((name) => resolveJoinAddress(name, options));

    for (const _ of lookups) {
      await until(() => pending.length > 0);
      expect(pending).toHaveLength(1);
      pending.pop()?.();
    }
    expect((await Promise.all(lookups)).flat()).toHaveLength(3);
  });

  it("uses only the system resolver for a name without a dot", async () => {
    const { targets, server } = await resolveWith({ records: [A(10, 0, 0, 1)] }, "seed", {
      systemLookup: systemKnows("10.9.9.9"),
    });

    expect(server.questions).toEqual([]);
    expect(addressesOf(targets)).toEqual(["10.9.9.9"]);
  });

  it("uses the system resolver when resolv.conf is missing", async () => {
    const targets = await resolveJoinAddress("a.test", {
      defaultPort: 1,
      dnsConfigPath: join(directory, "missing"),
      systemLookup: systemKnows("10.9.9.9"),
    });

    expect(addressesOf(targets)).toEqual(["10.9.9.9"]);
  });

  it.each(["010.001.002.003", "10.1.2:7946", "blue/127.1", "0x7f.0.0.1", "2130706433"])(
    "rejects the malformed IPv4 address %j without a lookup",
    async (text) => {
      const systemLookup = (): never => {
        throw new Error("asked");
      };

      await expect(resolveJoinAddress(text, { defaultPort: 1, systemLookup })).rejects.toThrow(
        /^lookup [\dx.f]+: no such host: an IPv4 address has four decimal numbers/,
      );
    },
  );

  it("resolves localhost with the system's own resolver", async () => {
    const targets = await resolveJoinAddress("localhost:5", { defaultPort: 1 });

    expect(addressesOf(targets).some((address) => ["127.0.0.1", "::1"].includes(address))).toBe(
      true,
    );
    expect(targets[0]?.endpoint.port).toBe(5);
  });

  it("suggests publishNotReadyAddresses when the lookup fails in a pod", async () => {
    vi.stubEnv("KUBERNETES_SERVICE_HOST", "10.96.0.1");
    onTestFinished(() => void vi.unstubAllEnvs());

    await expect(resolveWith({ rcode: 3 }, "web.prod.svc")).rejects.toThrow(
      "publishNotReadyAddresses",
    );
  });

  it("includes each resolver's error when the lookup fails", async () => {
    vi.stubEnv("KUBERNETES_SERVICE_HOST", undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    const error: unknown = await resolveWith({ rcode: 2 }, "nope.test").catch(
      (reason: unknown) => reason,
    );

    expect(error).toBeInstanceOf(SwimError);
    expect(error).toMatchObject({
      code: "unresolved-address",
      message: expect.stringMatching(/^lookup nope\.test on 127\.0\.0\.1:\d+: no such host$/),
      cause: { errors: [{ code: "ESERVFAIL" }, { code: "ENOTFOUND" }] },
    });
  });

  it.each(["/10.0.0.1:1", "host:port", "host:65536", ":1", ""])(
    "rejects the invalid address %j",
    async (text) => {
      await expect(resolveJoinAddress(text, { defaultPort: 1 })).rejects.toMatchObject({
        code: "invalid-address",
      });
    },
  );

  it("rejects with the signal's reason while a server is silent", async () => {
    await using server = await FakeDnsServer.start({ behaviour: "silent" });
    const dnsConfigPath = join(directory, "silent");
    await writeFile(dnsConfigPath, `nameserver 127.0.0.1:${server.endpoint.port}`);
    const controller = new AbortController();
    const { signal } = controller;
    const reason = resolveJoinAddress("a.test", { defaultPort: 1, dnsConfigPath, signal }).catch(
      (error: unknown) => error,
    );

    await until(() => server.questions.length > 0);
    controller.abort("enough");

    expect(await reason).toBe("enough");
  });

  it("rejects with the signal's reason during a system lookup", async () => {
    const controller = new AbortController();
    const { signal } = controller;
    const systemLookup = (): Promise<string[]> => new Promise(() => controller.abort("enough"));

    await expect(resolveJoinAddress("seed", { defaultPort: 1, systemLookup, signal })).rejects.toBe(
      "enough",
    );
  });
});

describe("firstNameServer", () => {
  it.each([
    ["nameserver 10.0.0.1\nnameserver 10.0.0.2\n", { address: "10.0.0.1", port: 53 }],
    ["# none\nsearch test\n  nameserver\tfd00::1  \n", { address: "fd00::1", port: 53 }],
    ["nameserver 127.0.0.1:8600", { address: "127.0.0.1", port: 8_600 }],
    ["nameserver [fd00::1]:8600", { address: "fd00::1", port: 8_600 }],
    ["nameserver nonsense\nnameserver 10.0.0.2", undefined],
    ["nameserver 127.0.0.1:99999", undefined],
    ["search test", undefined],
  ])("parses %j", (text, expected) => {
    expect(firstNameServer(text)).toEqual(expected);
  });
});
