import { describe, expect, it } from "vitest";
import { isPublicAddress, rpcWarnings } from "../../src/start/security-warnings.ts";

describe("rpcWarnings", () => {
  const exposure = {
    rpcHost: "::",
    rpcAddress: "0.0.0.0:7373",
    hasToken: false,
    isEncrypted: false,
  };

  it("warns about a non-loopback address unless a token is required", () => {
    expect(rpcWarnings(exposure)).toEqual([
      "The RPC port listens on 0.0.0.0:7373 without a token: everybody who can reach it controls the cluster. Set rpc_auth_file, or listen on 127.0.0.1",
    ]);
    expect(rpcWarnings({ ...exposure, rpcHost: "10.0.0.1" })).toHaveLength(1);
    expect(rpcWarnings({ ...exposure, hasToken: true })).toEqual([]);
  });

  it.each(["127.0.0.1", "127.3.2.1", "::1", "::ffff:127.0.0.1"])(
    "does not warn about %s in an unencrypted cluster",
    (rpcHost) => {
      expect(rpcWarnings({ ...exposure, rpcHost })).toEqual([]);
    },
  );
});

describe("isPublicAddress (RFC 6890)", () => {
  it.each(["8.8.8.8", "172.32.0.1", "2a00:1450::1", "::ffff:8.8.8.8"])(
    "%s is public",
    (address) => {
      expect(isPublicAddress(address)).toBe(true);
    },
  );

  it.each(["127.0.0.1", "10.1.2.3", "172.31.0.1", "100.64.0.1", "::1", "fe80::1%eth0", "fd00::1"])(
    "%s is not public",
    (address) => {
      expect(isPublicAddress(address)).toBe(false);
    },
  );
});
