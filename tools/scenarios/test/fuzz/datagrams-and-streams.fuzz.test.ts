import { describe, it } from "vitest";
import { findsNothingAt } from "./campaign.ts";

describe("fuzzing the gossip port", () => {
  it.each(["datagram", "sealed-datagram", "stream", "sealed-stream"] as const)(
    "the %s target never throws or exceeds its CPU time or memory limit",
    findsNothingAt,
  );
});
