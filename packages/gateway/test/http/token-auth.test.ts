import { expect, it } from "vitest";
import { TokenAuth } from "../../src/http/token-auth.ts";

it("names the token for services where a refused client needs no more than that", () => {
  const rules = new TokenAuth({ token: "all", readToken: "read" });

  expect(() => rules.checkPermission("reader", "services")).toThrow("services_token");
  expect(() => rules.checkPermission("reader", "keys")).toThrow(/Bearer TOKEN'\.$/);
});
