/** Widening or narrowing what the package exports is a decision, so it is written down here. */
import * as gateway from "@x/gateway";
import { expect, it } from "vitest";

it("exports the adapters, the servers and their limits, and templates", () => {
  expect(Object.keys(gateway).sort()).toEqual([
    "LocalAgent",
    "RemoteAgent",
    "TemplateJob",
    "TemplateRunner",
    "checkCertificateDates",
    "checkHttpAccess",
    "dnsLimits",
    "httpLimits",
    "parseDatacenter",
    "parseDnsDomain",
    "parseListenAddress",
    "parseTemplateSpec",
    "readHttpSecrets",
    "startConsulApi",
    "startDnsServer",
    "startHttpServer",
  ]);
});
