import { networkInterfaces } from "node:os";
import { describe, expect, it } from "vitest";
import { resolveNetwork } from "../../src/config/agent-network.ts";
import type { AgentConfig } from "../../src/config/agent-config.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";

function resolve(change: Partial<AgentConfig>) {
  return resolveNetwork({ ...defaultAgentConfig, ...change });
}

const loopback = Object.entries(networkInterfaces()).find(([, addresses]) =>
  addresses?.some(({ internal, address }) => internal && address === "127.0.0.1"),
)?.[0];

describe("resolveNetwork (agent specification §1, §2)", () => {
  it.each([
    ["0.0.0.0", "0.0.0.0", 7946],
    ["0.0.0.0:1234", "0.0.0.0", 1234],
    ["127.0.0.1:", "127.0.0.1", 0],
    [":21000", "0.0.0.0", 21000],
    ["[::1]", "::1", 7946],
    ["[::1]:21000", "::1", 21000],
    ["[fe80::1%eth0]:21000", "fe80::1%eth0", 21000],
    ["10.0.0.1:https", "10.0.0.1", 443],
  ])("accepts the bind address %s", async (bind, address, port) => {
    expect(await resolve({ bind })).toEqual({ bind: { address, port } });
  });

  it.runIf(process.platform !== "win32")(
    "asks for the zone of a link-local bind address",
    async () => {
      await expect(resolve({ bind: "[fe80::1]:1" })).rejects.toThrow("as in [fe80::1%eth0]:1");
      await expect(resolve({ bind: "169.254.0.1", advertise: "[fe80::1]" })).resolves.toBeDefined();
    },
  );

  it("resolves a host name, and accepts an advertise address", async () => {
    const network = await resolve({ bind: "localhost:1", advertise: "[fd00::1]:2" });

    // /etc/hosts usually maps localhost to both 127.0.0.1 and ::1. IPv4 must be preferred.
    expect(network.bind.address).toBe("127.0.0.1");
    expect(network.advertise).toEqual({ address: "fd00::1", port: 2 });
  });

  it.each([
    // The trailing dot bypasses search domains, which may have a wildcard record.
    ["bind", "nosuch.invalid.", "Invalid bind address: lookup nosuch.invalid.: no such host"],
    ["bind", "::1", "Invalid bind address: address ::1: too many colons in address: use [::1]"],
    [
      "advertise",
      "fd00::1:7946",
      "Invalid advertise address: address fd00::1:7946: too many colons in address: use [fd00::1]:7946 or [fd00::1:7946]",
    ],
    [
      "bind",
      "10.1.2",
      "Invalid bind address: lookup 10.1.2: no such host: an IPv4 address has four decimal numbers without leading zeros",
    ],
    [
      "advertise",
      "nosuch.invalid.",
      "Invalid advertise address: lookup nosuch.invalid.: no such host",
    ],
    ["advertise", "1.2.3.4:foo", "Invalid advertise address: lookup tcp/foo: unknown port"],
    [
      "interfaceName",
      "nosuch0",
      "Invalid network interface: route ip+net: no such network interface",
    ],
    [
      "mdnsInterface",
      "nosuch0",
      "Invalid mDNS network interface: route ip+net: no such network interface",
    ],
  ])("rejects %s %s with HashiCorp Serf's message", async (field, value, message) => {
    await expect(resolve({ [field]: value })).rejects.toThrow(
      expect.objectContaining({ name: "NetworkError", message, field }) as Error,
    );
  });
});

describe.skipIf(loopback === undefined)("resolveNetwork with -iface", () => {
  const interfaceName = loopback ?? "";

  it("replaces a wildcard with the interface's first address, and returns a notice", async () => {
    expect(await resolve({ interfaceName, bind: "0.0.0.0:21000" })).toEqual({
      bind: { address: "127.0.0.1", port: 21000 },
      notice: `Using interface '${interfaceName}' address '127.0.0.1'`,
    });
  });

  it("accepts a bind address only if it is on the interface", async () => {
    expect((await resolve({ interfaceName, bind: "127.0.0.1:1" })).bind).toEqual({
      address: "127.0.0.1",
      port: 1,
    });
    await expect(resolve({ interfaceName, bind: "10.9.9.9" })).rejects.toThrow(
      `Interface '${interfaceName}' has no '10.9.9.9' address`,
    );
  });
});
