import { resolveSwimOptions, Swim } from "@x/swim";
import { describe, expect, it } from "vitest";
import { believesInItself, ofSerf, ofSwim } from "../src/checkers.ts";
import type { Core } from "../src/cluster.ts";

function swim(): Swim {
  const advertiseEndpoint = { address: "10.0.0.1", port: 7_946 };
  const core = new Swim(resolveSwimOptions({ name: "m0", advertiseEndpoint }), {
    random: () => 0.5,
    fillRandom: (bytes) => bytes.fill(1),
  });
  core.start(0);
  return core;
}

/** Creates a stub core whose local member has the given state. */
function stubCore(state: string, isLeaving: boolean): Core {
  return { localMember: { state }, isLeaving } as unknown as Core;
}

describe("cluster invariant checkers", () => {
  it("allow a member to leave, but not to consider itself dead", () => {
    const checker = believesInItself();
    const errorOf = (core: Core): string | undefined =>
      checker.observe({ name: "m0", core, cause: "timeout", nowMs: 0 });

    expect(errorOf(swim())).toBeUndefined();
    expect(errorOf(stubCore("left", true))).toBeUndefined();
    expect(errorOf(stubCore("left", false))).toBe("m0 believes itself left");
    expect(errorOf(stubCore("dead", true))).toBe("m0 believes itself dead");
  });

  it("run only on members that have the matching layer", () => {
    const alwaysFails = { name: "no", observe: () => "seen" };
    const step = { name: "m0", core: swim(), cause: "timeout", nowMs: 0 } as const;

    expect(ofSwim(alwaysFails).observe(step)).toBe("seen");
    expect(ofSerf(alwaysFails).observe(step)).toBeUndefined();
  });
});
