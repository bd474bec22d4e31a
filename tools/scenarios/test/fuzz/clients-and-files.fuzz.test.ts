import { describe, it } from "vitest";
import { findsNothingAt } from "./campaign.ts";

describe("fuzzing mDNS, client protocols and files", () => {
  it.each([
    "mdns",
    "dns",
    "rpc-request",
    "rpc-answer",
    "http",
    "consul",
    "service-definition",
    "service-document",
    "snapshot",
    "tags-file",
    "keyring",
    "config",
  ] as const)("the %s target never throws or exceeds its CPU time or memory limit", findsNothingAt);
});
