import { describe, it } from "vitest";
import { findsNothingAt } from "./campaign.ts";

describe("fuzzing mDNS, client protocols and files", () => {
  it.each([
    "mdns",
    "dns",
    "rpc-request",
    "rpc-answer",
    "http",
    "snapshot",
    "tags-file",
    "keyring",
    "config",
  ] as const)(
    "the %s target never throws or exceeds 50 ms or 64 MiB per input",
    findsNothingAt,
    120_000,
  );
});
