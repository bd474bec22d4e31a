import { describe, it } from "vitest";
import { findsNothingAt } from "./campaign.ts";

describe("fuzzing the gossip port", () => {
  it.each(["datagram", "sealed-datagram", "stream", "sealed-stream"] as const)(
    "the %s target never throws or exceeds 50 ms or 64 MiB per input",
    findsNothingAt,
    120_000,
  );
});
