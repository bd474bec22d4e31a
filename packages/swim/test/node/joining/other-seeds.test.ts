import { expect, it } from "vitest";
import type { AddressOutcome } from "@x/swim/node";
import { otherSeeds } from "../../../src/node/joining/other-seeds.ts";
import { ReadinessGate } from "../../../src/node/joining/readiness-gate.ts";

function outcome(address: string, kind: AddressOutcome["kind"], text = "seeds"): AddressOutcome {
  return { text, address, kind, message: "" };
}

const self = outcome("127.0.0.1:7946", "only-itself");

it.each([
  ["the other IP family refuses", true, [self, outcome("[::1]:7946", "refused")]],
  ["IPv6 is disabled", true, [self, outcome("[::1]:7946", "unanswered")]],
  ["the name lists another host", false, [self, outcome("[2001:db8::2]:7946", "refused")]],
  ["the name lists another loopback host", false, [self, outcome("127.0.0.2:7946", "refused")]],
  ["the port differs", false, [self, outcome("[::1]:7947", "refused")]],
  ["the address is listed explicitly", false, [self, outcome("[::1]:7946", "refused", "[::1]")]],
  ["another member listens there", false, [self, outcome("[::1]:7946", "wrong-key")]],
  ["the member has not reached itself", false, [outcome("[::1]:7946", "refused")]],
])("if %s, being the only seed is %s", (_, isReady, outcomes) => {
  const clock = { startTimer: () => ({ cancel() {} }) };
  const gate = new ReadinessGate({ hasSeeds: true, clock });

  gate.noteSeeds(outcomes);

  expect(gate.isReady).toBe(isReady);
});

it("recognises the machine's own dual-stack host name", () => {
  const outcomes = [outcome("10.0.0.1:1", "only-itself"), outcome("[fd00::1]:1", "refused")];

  expect(otherSeeds(outcomes, (address) => address === "fd00::1")).toEqual([]);
});
