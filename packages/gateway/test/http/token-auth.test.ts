import { expect, it } from "vitest";
import { TokenAuth } from "../../src/http/token-auth.ts";

it("suggests the services token when it would be enough for a rejected request", () => {
  const rules = new TokenAuth({ token: "all", readToken: "read" });

  expect(() => rules.checkPermission("reader", "services")).toThrow("services_token");
  expect(() => rules.checkPermission("reader", "keys")).toThrow(/Bearer TOKEN'\.$/);
});
