import { networkInterfaces } from "node:os";
import { describe, expect, it } from "vitest";
import { resolveNetwork } from "../../src/config/agent-network.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { interfaceAdvice } from "../../src/config/interface-advice.ts";
import { loadConfig } from "../../src/config/loading/load-config.ts";

describe("interfaceAdvice", () => {
  const [local = "eth0"] = Object.keys(networkInterfaces());

  it.each([
    ["eth0", "-iface=eth0"],
    ["enp3s0:7946", "-iface=enp3s0"],
    [local, `-iface=${local}`],
    ["192.0.2.0/24", "CIDR ranges are not supported"],
    ['{{ GetInterfaceIP "eth0" }}', "Address templates are not supported"],
  ])("explains %s", (address, advice) => {
    expect(interfaceAdvice(address)).toContain(advice);
  });

  it.each(["web1", "eth0.example", "127.0.0.1:foo", "::1"])("adds nothing for %s", (address) => {
    expect(interfaceAdvice(address)).toBe("");
  });

  it("is part of the errors from parsing and from resolving", async () => {
    expect(() => loadConfig(["-bind=fd00::/64"], () => "a")).toThrow("-iface=NAME");
    await expect(resolveNetwork({ ...defaultAgentConfig, bind: "fd00::/64" })).rejects.toThrow(
      "-iface=NAME",
    );
  });
});
