import { expect, it } from "vitest";
import { TokenRules } from "../../src/http/token-rules.ts";

it("names the token for services where a refused client needs no more than that", () => {
  const rules = new TokenRules({ token: "all", readToken: "read" });

  expect(() => rules.checkRight("reader", "services")).toThrow("services_token");
  expect(() => rules.checkRight("reader", "keys")).toThrow(/Bearer TOKEN'\.$/);
});
