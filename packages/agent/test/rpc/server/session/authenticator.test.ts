import { describe, expect, it } from "vitest";
import {
  Authenticator,
  DELAY_LIMIT_MS,
  BACKOFF_RESET_MS,
} from "../../../../src/rpc/server/session/authenticator.ts";

describe("Authenticator", () => {
  it("distinguishes the services token from the RPC token, and rejects an empty token", () => {
    const gate = new Authenticator("s3cret", "for services");

    expect(["s3cret", "for services", ""].map((key) => gate.accessOf(key))).toEqual([
      "full",
      "services",
      undefined,
    ]);
    expect(new Authenticator("s3cret").accessOf("")).toBeUndefined();
  });

  it("accepts only the exact key", () => {
    const gate = new Authenticator("s3cret");

    const tried = ["s3cret", "", "s3cre", "s3cret ", "S3CRET"].map(
      (key) => gate.accessOf(key) === "full",
    );

    expect(tried).toEqual([true, false, false, false, false]);
  });

  it("doubles the delay after each failure, up to a limit, and eventually resets it", () => {
    const gate = new Authenticator("s3cret");

    const delays = Array.from({ length: 8 }, () => gate.failureDelayMs(0));

    expect(delays).toEqual([50, 100, 200, 400, 800, 1600, 2000, 2000]);
    for (let attempt = 0; attempt < 5000; attempt += 1) gate.failureDelayMs(1);
    expect(gate.failureDelayMs(1)).toBe(DELAY_LIMIT_MS);
    expect(gate.failureDelayMs(1 + BACKOFF_RESET_MS)).toBe(50);
  });

  it("does not delay responses if there is no key", () => {
    expect(new Authenticator("").failureDelayMs(0)).toBe(0);
  });
});
