import { describe, expect, it } from "vitest";
import { shortNamesOf } from "../../src/model/short-names.ts";

describe("shortNamesOf", () => {
  it("strips the domain from a long host name", () => {
    const name = "ip-10-0-1-185.eu-west-1.compute.internal";

    expect([...shortNamesOf([name, "laptop"])]).toEqual([[name, "ip-10-0-1-185"]]);
  });

  it.each([
    ["short ones", ["db.paris", "web-1.example.com"]],
    ["one host in two domains", ["web-1.eu-west-1.example.com", "web-1.us-east-1.example.com"]],
    ["a host that is another member's name", ["web-1.eu-west-1.example.com", "web-1"]],
    [
      "those that end in an address",
      ["worker-of-the-queue-10.0.1.185", "fd00:10:244:1::ffff:10.0.0.1"],
    ],
    ["those without a domain", ["checkout-service-7d9f8c6b5-x2x9k"]],
  ])("does not shorten names: %s", (_, names) => {
    expect(shortNamesOf(names).size).toBe(0);
  });
});
