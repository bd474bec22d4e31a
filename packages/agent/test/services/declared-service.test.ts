import { describe, expect, it } from "vitest";
import { readServices } from "../../src/services/checks/declared-service.ts";
import { atAddress, ownAddress } from "../../src/services/checks/own-address.ts";

const DEFAULTS = { intervalMs: 1_000, timeoutMs: 1_000, rise: 2, fall: 2 };

function web(check: object): object {
  return { name: "web", port: 80, check };
}

describe("readServices", () => {
  it("reads the flag as a check at the service's own address", () => {
    const services = readServices(["web:8080:/health?deep=a:b", " redis:6379\r"]);

    expect(services.map((service) => atAddress(service, "fd00::1").check)).toEqual([
      {
        ...DEFAULTS,
        probe: { kind: "http", url: "http://[fd00::1]:8080/health?deep=a:b", skipsVerify: false },
      },
      { ...DEFAULTS, probe: { kind: "tcp", host: "fd00::1", port: 6379 } },
    ]);
  });

  it("reads objects, whose keys may have capitals as all keys of a configuration", () => {
    const check = { Script: "redis-cli ping", interval: "2s", timeout: "500ms", RISE: 3, fall: 1 };

    expect(
      readServices([
        { Name: "redis", port: 6379, check },
        { name: "ntp", port: 123, check: null },
      ]),
    ).toEqual([
      {
        name: "redis",
        port: 6379,
        check: {
          probe: { kind: "script", script: "redis-cli ping" },
          intervalMs: 2_000,
          timeoutMs: 500,
          rise: 3,
          fall: 1,
        },
      },
      { name: "ntp", port: 123, check: undefined },
    ]);
  });

  it.each([
    ["web", 'Invalid service "web": write NAME:PORT or NAME:PORT:/PATH'],
    ["web:80:health", "write NAME:PORT or NAME:PORT:/PATH"],
    ["web:http", `'port' is "http": give a number from 1 to 65535`],
    ["web_1:80", "its name must be a DNS label"],
    [null, "a service must be an object"],
    [{ port: 80 }, "'name' is missing"],
    [{ name: "web", port: 80.5 }, "'port' is 80.5"],
    [{ name: "web", port: 80, checks: {} }, 'has no key "checks". Did you mean "check"?'],
    [web({}), "exactly one of 'http', 'tcp' and 'script'"],
    [web({ tcp: ":80", script: "true" }), "exactly one of"],
    [web({ http: "localhost:80/health" }), "starts with http:// or https://"],
    [web({ tcp: "::1:80" }), "HOST:PORT, with an IPv6 address in brackets"],
    [web({ script: " " }), `'script' is " ": give a text`],
    [web({ tcp: ":80", interval: 5 }), "'interval' is 5: give a duration"],
    [web({ tcp: ":80", timeout: "0s" }), `'timeout' is "0s"`],
    [web({ tcp: ":80", interval: "1000h" }), `'interval' is "1000h"`],
    [web({ tcp: ":80", fall: 0 }), "'fall' is 0"],
    [web({ http: "/", tls_skip_verify: "no" }), "give true or false"],
  ])("refuses %j", (entry, text) => {
    expect(() => readServices([entry])).toThrow(text);
  });

  it("names every fault of one entry, each once", () => {
    const check = { http: "localhost", intervall: "1s", timeout: 5, rise: 0, tls_skip_verify: 1 };
    const entries = [{ name: "web_1", port: "80", tags: [], check }, "db:x", "DB:5432"];
    const faults = [
      'no key "tags"',
      "DNS label",
      `'port' is "80"`,
      'no key "intervall"',
      "'tls_skip_verify' is 1",
      `'http' is "localhost"`,
      "'timeout' is 5",
      "'rise' is 0",
      `'port' is "x"`,
      "declared twice",
    ];

    expect(() => readServices(entries)).toThrow(
      new RegExp(`^${faults.map((fault) => `Invalid service .*${fault}.*`).join("\n")}$`),
    );
  });

  it("names every invalid entry, and a name that is used twice", () => {
    expect(() => readServices(["a", "web:80", "WEB:81"])).toThrow(/"a": .*\n.*declared twice$/);
  });
});

describe("ownAddress", () => {
  it("is the advertised address if this machine has it, and loopback otherwise", () => {
    expect(["127.0.0.9", "192.0.2.200", "2001:db8::1"].map(ownAddress)).toEqual([
      "127.0.0.9",
      "127.0.0.1",
      "::1",
    ]);
  });
});
