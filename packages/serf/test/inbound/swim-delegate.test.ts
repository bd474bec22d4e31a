import type { Member as SwimMember } from "@x/swim";
import { describe, expect, it } from "vitest";
import type { Member } from "../../src/member.ts";
import { resolveSerfOptions, type SerfOptionsInput } from "../../src/serf-options.ts";
import { createSwimDelegate } from "../../src/inbound/swim-delegate.ts";
import { swimMember } from "../support/scripted-swim.ts";

interface Vetoes {
  readonly vetoMerge?: (members: readonly SwimMember[]) => string | undefined;
  readonly vetoAlive?: (member: SwimMember) => string | undefined;
}

/**
 * Creates a SWIM delegate for testing its veto hooks. Serf's other components are omitted, because
 * the hooks do not use them.
 */
function hooks(overrides: Partial<SerfOptionsInput> = {}): Vetoes {
  const options = resolveSerfOptions({
    name: "self",
    swim: { advertiseEndpoint: { address: "10.0.0.1", port: 7_946 } },
    ...overrides,
  });
  return createSwimDelegate(options, () => {
    throw new Error("no part is needed");
  });
}

describe("createSwimDelegate, member validation (Serf specification §8.7)", () => {
  it("has no veto unless the application sets one", () => {
    expect(hooks().vetoAlive).toBeUndefined();
    expect(hooks().vetoMerge).toBeUndefined();
  });

  it("passes every remote member to the application, and marks those that have left", () => {
    const shown: (readonly Member[])[] = [];
    const { vetoMerge, vetoAlive } = hooks({ vetoMembers: (members) => void shown.push(members) });

    vetoMerge?.([swimMember("a"), swimMember("b", { state: "left" })]);
    vetoAlive?.(swimMember("c"));

    expect(shown.map((members) => members.map(({ name, status }) => `${name} ${status}`))).toEqual([
      ["a none", "b left"],
      ["c none"],
    ]);
  });

  it("returns the application's reason for a veto", () => {
    const { vetoAlive } = hooks({ vetoMembers: () => "not here" });
    expect(vetoAlive?.(swimMember("a"))).toBe("not here");
  });

  it.each([
    ["a name of 132 bytes", swimMember("x".repeat(132))],
    ["a name with a blank", swimMember("a b")],
  ])("rejects %s only with validateNames", (_what, member) => {
    const vetoMembers = (): undefined => undefined;
    const strict = hooks({ vetoMembers, validateNames: true });
    const lenient = hooks({ vetoMembers });

    expect(strict.vetoAlive?.(member)).toBeDefined();
    expect(lenient.vetoAlive?.(member)).toBeUndefined();
  });
});
