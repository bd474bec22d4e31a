import { formOf } from "../../src/definitions/entry-form-defaults.ts";
import { readDeclarations } from "../../src/definitions/instance-definition.ts";
import { describe, expect, it } from "vitest";

const web = (check: object, more: object = {}) => ({ name: "web", port: 80, check, ...more });
const checkOf = (entry: unknown) => readDeclarations([entry]).instances[0]?.checks[0];

describe("the format of a definition", () => {
  it.each([
    { service: { name: "web" } },
    { name: "web", Weights: {} },
    web({ Name: "up" }),
    web({ notes: "see the wiki" }),
    web({ SuccessBeforePassing: 0 }),
    web({ failures_before_critical: 3 }),
    { name: "web", checks: [{}, { disable_redirects: false }] },
  ])("is Consul's for %j", (entry) => {
    expect(formOf(entry)).toBe("consul");
  });

  it.each(["web:80", web({ id: "up", status: "passing", Name: "" }, { weight: 2 }), null])(
    "is native for %j",
    (entry) => {
      expect(formOf(entry)).toBe("own");
    },
  );

  it("determines the health check defaults and limits", () => {
    const check = { http: "/", deregister_critical_service_after: "5s" };

    expect(checkOf(web(check))).toMatchObject({
      timeoutMs: 1_000,
      rise: 2,
      fall: 2,
      followsRedirects: false,
      deregisterAfterMs: 5_000,
    });
    expect(checkOf({ service: web(check) })).toMatchObject({
      timeoutMs: 10_000,
      rise: 1,
      fall: 1,
      followsRedirects: true,
      deregisterAfterMs: 60_000,
    });
    expect(checkOf({ service: web({ args: ["true"] }) })?.timeoutMs).toBe(30_000);
  });
});

describe("a definition from a Consul client", () => {
  it.each([
    { Connect: { Native: false, SidecarService: null } },
    { Proxy: { MeshGateway: {}, Expose: { Paths: [] } }, Namespace: "default" },
    { Check: { HTTP: null, Interval: "0s", TTL: "", Header: {} } },
  ])("may contain the zero values %j", (unused) => {
    expect(readDeclarations([{ service: { Name: "web", ...unused } }]).instances[0]?.entry).toEqual(
      {
        service: { name: "web" },
      },
    );
  });

  it("may have an IPv4 address in brackets", () => {
    expect(checkOf(web({ http: "http://[127.0.0.1]:9998/health" }))).toMatchObject({
      url: "http://127.0.0.1:9998/health",
    });
  });

  it("may set both ID and CheckID on a check, or only Name", () => {
    const checks = [{ ID: "a", CheckID: "a", Name: "A" }, { Name: "B" }];

    const { standaloneChecks } = readDeclarations(
      checks.map((check) => ({ check: { ...check, TTL: "1m" } })),
    );

    expect(standaloneChecks.map(({ check }) => check.id)).toEqual(["a", "B"]);
  });

  it.each([
    [{ TTL: "1m" }, "needs a 'name'"],
    [{ Name: "a", HTTP: "/health" }, "needs an absolute URL"],
    [{ Name: "a", TTL: "1m", ServiceID: 7 }, "'service_id' must be a string, got a number"],
  ])("is rejected if it is the standalone check %j", (check, text) => {
    expect(() => readDeclarations([{ check }])).toThrow(text);
  });
});
