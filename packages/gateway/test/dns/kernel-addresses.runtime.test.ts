import { describe, expect, it } from "vitest";
import { kernelAddresses, parseFibTrie, parseIfInet6 } from "../../src/dns/kernel-addresses.ts";

describe("the kernel's addresses", () => {
  it("are the IPv4 destinations with a local host route, each once", () => {
    const table = `
  +-- 0.0.0.0/0 2 0 2
     |-- 10.0.0.0
        /32 link BROADCAST
        /24 link UNICAST
     |-- 10.0.0.7
        /32 link UNICAST
        /32 host LOCAL
     +-- 172.17.0.0/31 1 0 0
        |-- 172.17.0.0
           /16 link UNICAST
        |-- 172.17.0.1
           /32 host LOCAL
     |-- 127.0.0.0
        /8 host LOCAL
`;

    expect(parseFibTrie(`Main:${table}Local:${table}`)).toEqual(["10.0.0.7", "172.17.0.1"]);
  });

  it("are the IPv6 addresses that need no zone, spelt as Node spells them", () => {
    const table = [
      "00000000000000000000000000000001 01 80 10 80       lo",
      "fe800000000000000042acfffe110001 02 40 20 80  docker0",
      "fd000000000000000000000000000001 120 20 00 80  docker0",
    ].join("\n");

    expect(parseIfInet6(table)).toEqual(["::1", "fd00::1"]);
  });

  it.runIf(process.platform === "linux")("are read from the running kernel", async () => {
    expect(await kernelAddresses()).toContain("127.0.0.1");
  });
});
