import { expect, it } from "vitest";
import { decodeConfig } from "../../src/config/loading/config-decode.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { findConfigErrors } from "../../src/config/loading/config-validation.ts";
import { loadConfig } from "../../src/config/loading/load-config.ts";
import { ValueOrigins } from "../../src/config/loading/value-origin.ts";

it.each([
  ['{"mdns": true}', "'mdns' expected a map, got 'bool'"],
  ['{"retry_interval": 30}', "A duration is a string with a unit"],
  ['{"services": "web"}', "'services': source data must be an array or slice, got string"],
  ['{"start_join": ["a", 1]}', "'start_join[1]' expected type 'string'"],
  ['{"bind": {"b": [1, null], "a": true}}', "value: 'map[a:true b:[1 <nil>]]'"],
])("reports the wrong type in %s", (json, message) => {
  expect(() => decodeConfig(JSON.parse(json))).toThrow(message);
});

it.each([
  [{ mdnsInterface: "eth0" }, "without enabling mDNS discovery"],
  [
    { mdnsInterface: "eth0", discover: "a", mdnsDisableIpv4: true, mdnsDisableIpv6: true },
    "both IPv4 and IPv6 are disabled",
  ],
  [{ enableSyslog: true, syslogFacility: "nope" }, "invalid syslog facility: NOPE"],
  [{ bind: "a[b:1" }, "unexpected '[' in address"],
])("rejects the settings %j", (settings, message) => {
  const errors = findConfigErrors({ ...defaultAgentConfig, ...settings }, new ValueOrigins({}, []));

  expect(errors).toEqual([expect.stringContaining(message)]);
});

it("rejects an integer flag that has a radix prefix but no digits", () => {
  expect(() => loadConfig(["-protocol=0x"], () => "host")).toThrow("parse error");
});
