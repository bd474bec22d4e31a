import { describe, expect, it } from "vitest";
import { decodeConfig } from "../../src/config/loading/config-decode.ts";
import { defaultAgentConfig, fieldKeys } from "../../src/config/config-keys.ts";
import { configChanges } from "../../src/config/config-reload.ts";
import { findConfigErrors } from "../../src/config/loading/config-validation.ts";
import { detectionErrors, detectionTiming } from "../../src/config/detection-timing.ts";
import { maskSecrets } from "../../src/flags/secret-args.ts";
import { shownConfig } from "../../src/config/redacted-config.ts";

describe("shownConfig", () => {
  it("round-trips through decodeConfig", () => {
    const config = {
      ...defaultAgentConfig,
      retryIntervalMs: 1_500,
      mdnsInterface: "eth0",
      tags: { a: "b" },
      services: ["web:80"],
    };

    expect(decodeConfig(shownConfig(config))).toEqual({ ...config, ...detectionTiming(config) });
  });

  it.each([
    [{}, "1s", "500ms", 4],
    [{ profile: "wan" }, "5s", "3s", 6],
    [{ profile: "local" }, "1s", "200ms", 3],
    [{ probeIntervalMs: 333 }, "333ms", "166.5ms", 4],
  ])("shows the effective timing of %j, which is valid", (settings, interval, timeout, mult) => {
    const shown = shownConfig({ ...defaultAgentConfig, ...settings });

    expect(shown).toMatchObject({
      probe_interval: interval,
      probe_timeout: timeout,
      suspicion_mult: mult,
    });
    expect(detectionErrors({ ...defaultAgentConfig, ...decodeConfig(shown) }).size).toBe(0);
  });

  it("cannot be loaded with placeholders as its secrets", () => {
    const shown = shownConfig({ ...defaultAgentConfig, rpcAuth: "a", encryptKey: "b" });
    const loaded = { ...defaultAgentConfig, ...decodeConfig(shown) };

    expect(findConfigErrors(loaded, { of: () => "" } as never).toSorted()).toEqual([
      expect.stringContaining("encrypt_key: (hidden) is a placeholder"),
      expect.stringContaining("rpc_auth: (hidden) is a placeholder"),
    ]);
  });

  it("needs no restart when it is reloaded, unless the timing has changed", () => {
    const running = defaultAgentConfig;
    const shown = { ...running, ...decodeConfig(shownConfig(running)) };

    expect(configChanges(running, shown).restartKeys).toEqual([]);
    expect(configChanges(running, { ...shown, probeIntervalMs: 2_000 }).restartKeys).toEqual([
      "probe_interval",
    ]);
    for (const profile of ["wan", "unknown"])
      expect(configChanges(running, { ...running, profile }).restartKeys).toEqual(["profile"]);
  });

  it("redacts keys, tokens, and passwords in URLs", () => {
    const services = [
      { name: "web", port: 80, check: { http: "http://me:s3cret@@localhost/a@b" } },
    ];
    const config = {
      ...defaultAgentConfig,
      encryptKey: "s3cret",
      rpcAuth: "s3cret",
      httpReadToken: "s3cret",
      services,
    };

    expect(JSON.stringify(shownConfig(config))).not.toContain("s3cret");
    expect(shownConfig(config)).toMatchObject({
      rpc_auth: "(hidden)",
      services: [{ check: { http: "http://(hidden)@localhost/a@b" } }],
    });
  });

  it.each([
    ["web:80:/up?token=s3cret", "web:80:/up?(hidden)"],
    ["web:80:/up?q=SELECT 1&token=s3cret", "web:80:/up?(hidden)"],
    [{ http: `http://db/?q='a'&j="b"&token=s3cret` }, { http: "http://db/?(hidden)" }],
    [{ HTTP: "http://me:my s3cret@db/up" }, { HTTP: "http://(hidden)@db/up" }],
    [{ http: "https://db?s3cret" }, { http: "https://db?(hidden)" }],
    [{ http: "http://me:s3/cret@db/up" }, { http: "http://(hidden)@db/up" }],
    [{ http: "http://db:80/a@b" }, { http: "http://db:80/a@b" }],
    [
      { script: "curl 'http://db/?k=s3cret'; exit $?" },
      { script: "curl 'http://db/?(hidden)'; exit $?" },
    ],
    [{ Header: { Authorization: ["s3cret"] } }, { Header: { Authorization: ["(hidden)"] } }],
    [
      { body: "s3cret", token: "s3cret" },
      { body: "(hidden)", token: "(hidden)" },
    ],
  ])("shows %j in a service as %j", (given, shown) => {
    const config = { ...defaultAgentConfig, services: [given as string] };

    expect(shownConfig(config)["services"]).toEqual([shown]);
  });

  it("marks every setting whose name suggests a secret as secret", () => {
    const sounding = fieldKeys.filter(({ key }) => /(?:key|token|auth|password|secret)$/.test(key));

    expect(sounding.filter(({ isSecret }) => isSecret !== true)).toEqual([]);
  });

  it("has every secret flag masked in the process list", () => {
    const words = fieldKeys.flatMap(({ isSecret, flag }) => (isSecret && flag ? [flag] : []));

    expect(maskSecrets(words)).toEqual(words.map((word) => word.replace(/<.*>/, "***")));
  });
});
