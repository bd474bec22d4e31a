import { describe, expect, it } from "vitest";
import { startSerf } from "@x/serf/node";
import { swimOptionNames } from "@x/swim/internal";
import { startSwim } from "@x/swim/node";
import { resolveSerfOptions, serfOptionKinds } from "../../src/serf-options.ts";

/** Sets all these options to `undefined`, except for the keyring, which may not be. */
function unset(names: readonly string[]): object {
  return Object.fromEntries(
    names.filter((name) => name !== "keyring").map((name) => [name, undefined]),
  );
}

describe("options that are undefined", () => {
  it("get the same defaults as omitted options", () => {
    const given = { name: "a", swim: { advertiseEndpoint: { address: "127.0.0.1", port: 7946 } } };
    // These determine the defaults of two SWIM options.
    const settings = { resolveNameConflicts: false, tombstoneTimeoutMs: 1e9 };
    const swim = { ...unset(swimOptionNames), ...given.swim };

    expect(
      resolveSerfOptions({ ...unset(Object.keys(serfOptionKinds)), ...given, ...settings, swim }),
    ).toEqual(resolveSerfOptions({ ...given, ...settings }));
  });

  it("do not keep members from starting and joining", async () => {
    const swim = { ...unset(swimOptionNames), wireLimits: { frameBytes: undefined } };
    const bind = "127.0.0.1:0";
    await using serf = await startSerf({ name: "blue", bind, swim, log: undefined });
    const join = `127.0.0.1:${serf.localMember.endpoint.port}`;

    await using other = await startSerf({ name: "green", bind, swim, join });
    await using plain = await startSwim({ ...swim, name: "red", bind });

    expect(other.members).toHaveLength(2);
    expect(plain.localMember.endpoint.address).toBe("127.0.0.1");
  });
});
