import { describe, expect, it } from "vitest";
import { dnsLimits } from "../../src/dns/dns-limits.ts";
import { ResponseRateLimiter } from "../../src/dns/response-rate-limiter.ts";

const { farAnswers, farReferrals, farTotal } = dnsLimits;

describe("ResponseRateLimiter", () => {
  it.each([
    ["192.0.2.1", "::ffff:192.0.2.200", "192.0.3.1"],
    ["2001:db8::1", "2001:db8:0:ff::2", "2001:db8:0:100::1"],
  ])("rate-limits %s and %s together, and %s separately", (first, neighbour, stranger) => {
    const rate = new ResponseRateLimiter();

    const ways = Array.from({ length: 1_000 }, (_, index) =>
      rate.admit(index % 2 === 0 ? first : neighbour, 0),
    );

    expect(ways.filter((way) => way === "far")).toHaveLength(farAnswers);
    expect(ways.filter((way) => way === "referral")).toHaveLength(farReferrals);
    expect([rate.admit(stranger, 999), rate.admit(first, 999)]).toEqual(["far", undefined]);
    expect(rate.admit(first, 1_000)).toBe("far");
  });

  it("also has a global limit across all networks", () => {
    const rate = new ResponseRateLimiter();

    const ways = Array.from({ length: farTotal + 1 }, (_, index) =>
      rate.admit(`2001:db8:${index.toString(16)}::1`, 0),
    );

    expect(ways.indexOf(undefined)).toBe(farTotal);
  });
});
