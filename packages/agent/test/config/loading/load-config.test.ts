import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { AgentConfig } from "../../../src/config/agent-config.ts";
import { fieldKeys } from "../../../src/config/config-keys.ts";
import { ConfigError, loadConfig } from "../../../src/config/loading/load-config.ts";

let tempRoot = "";
beforeEach(() => {
  tempRoot = mkdtempSync(join(tmpdir(), "agent-config-"));
});
afterEach(() => {
  rmSync(tempRoot, { recursive: true, force: true });
});

function file(name: string, content: unknown): string {
  const path = join(tempRoot, name);
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  return path;
}

function load(...words: string[]): AgentConfig {
  return loadConfig(words, () => "this-host").config;
}

function errorsOf(...words: string[]): readonly string[] {
  try {
    loadConfig(words, () => "this-host");
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigError);
    return (error as ConfigError).faults;
  }
  throw new Error("no fault");
}

describe("a flag that would be lost", () => {
  const flags = [
    "encrypt",
    "keyring-file",
    "rpc-auth-file",
    "services-token-file",
    "http-read-token",
    "config-file",
    "config-dir",
    "bind",
    "service",
  ];

  it.each(flags)("is an error if -%s is read as another flag's value", (name) => {
    for (const words of [[`-${name}=secret`], [`--${name}`, "secret"]]) {
      const [error] = errorsOf("-role", ...words);

      expect(error).toContain(`-${name} would be ignored: -role has no value`);
      expect(error).not.toContain("secret");
    }
  });

  it.each(["tag", "retry-interval", "profile", "log-level", "config-file"])(
    "is not quoted by the error of -%s, which has read it as its value",
    (name) => {
      const errors = errorsOf(`-${name}`, "-encrypt=secret").join("\n");

      expect(errors).toContain(`-encrypt would be ignored: -${name} has no value`);
      expect(errors).not.toContain("secret");
    },
  );

  it.each(flags)("is an error if -%s follows a stray argument", (name) => {
    expect(errorsOf("-rejoin", "true", "-node=a", `-${name}=secret`)).toEqual([
      expect.stringMatching(`-node, -${name} would be ignored: .* write -rejoin=true`),
    ]);
  });

  it.each(flags)("is an error if %s lacks its dash, or has a space after =", (name) => {
    const errors = [...errorsOf(`${name}=secret`), ...errorsOf(`-${name}=`, "secret")];

    expect(errors).toContainEqual(expect.stringContaining(`Write -${name} with a plain dash`));
    expect(errors).toContainEqual(expect.stringContaining(`Remove the space after -${name}=`));
    expect(errors.join()).not.toContain("secret");
  });

  it("is an error if it starts with a typographic dash", () => {
    expect(errorsOf("–encrypt=secret")).toEqual([
      expect.stringContaining("Write -encrypt with a plain dash"),
    ]);
  });

  it.each([
    [["-role", "-rejoin"], "-rejoin would be ignored: -role has no value"],
    [["-role", "-encrypt="], "-encrypt would be ignored: -role has no value"],
    [["-rejoin", "true", "-syslog"], "-syslog would be ignored"],
    [["-rejoin", "true", "-encrypt="], "-encrypt would be ignored"],
    [["", "-encrypt=secret"], "-encrypt would be ignored"],
    [["-bind=127.0.0.1", "127.0.0.2", "-encrypt=secret"], "-encrypt would be ignored"],
  ])("is an error in %j", (words, error) => {
    expect(errorsOf(...words)).toEqual([expect.stringContaining(error)]);
  });

  it.each([
    "encrypt",
    "keyring-file",
    "rpc-auth-file",
    "services-token-file",
    "http-read-token",
    "http-read-token-file",
  ])("is an error if a later -%s is empty", (name) => {
    for (const later of [[`-${name}=`], [`--${name}`, ""]]) {
      const errors = errorsOf(`-${name}`, "secret", ...later);

      expect(errors).toEqual([expect.stringContaining(`a later -${name} is empty`)]);
      expect(errors.join()).not.toContain("secret");
    }
  });

  it("may be emptied if another source supplies the key or token", () => {
    const flag = `-config-file=${file("a.json", { rpc_auth: "token" })}`;

    expect(load("-encrypt=old", "-encrypt=", "-keyring-file=ring").keyringFile).toBe("ring");
    expect(load("-rpc-auth-file=old", "-rpc-auth-file=", flag).rpcAuth).toBe("token");
  });

  it("is an error even if the same flag is also read", () => {
    const flag = "-encrypt=BsR2BNqtUt1BRwYVNnc6fw==";

    expect(errorsOf(flag, "-role", flag)).toHaveLength(1);
  });

  it.each([[["-role=-rejoin"]], [["-encrypt=", "-encrypt="]]])("is not missed in %j", (words) => {
    expect(load(...words).encryptKey).toBe("");
  });
});

describe("a stray argument", () => {
  it.each([
    [["secret.json"], "Put a flag before it, such as -config-file"],
    [["-join", "a", "secret"], "Repeat -join for each value"],
    [["-service", "web:80", "secret:81"], "Repeat -service for each value"],
    [["-tag=a=", "secret"], "Repeat -tag for each value, or add quotes"],
    [["-node=a", "secret"], "Put its own flag before it"],
    [["", "-encrypt=secret"], "It is empty, so check for an empty variable in quotes"],
    [["-rejoin", "", "-node=secret"], "It is empty, so check for an empty variable in quotes"],
    [["-node=a", "true"], "Put its own flag before it"],
    [["-node=a", "127.0.0.2"], "Put its own flag before it"],
    [["-bind=127.0.0.1", "127.0.0.2:8000"], "Put its own flag before it"],
    [["-advertise=127.0.0.1", "-bind=", "127.0.0.1"], "Remove the space after -bind="],
    [["-rejoin", "no"], "write -rejoin=true or -rejoin=false"],
    [["-rejoin", "false"], "write -rejoin=true or -rejoin=false"],
    [["-rejoin=false", "true"], "write -rejoin=true or -rejoin=false"],
    [["-rejoin", "true", "secret"], "write -rejoin=true or -rejoin=false"],
  ])("is an error that names the remedy in %j", (words, remedy) => {
    const errors = errorsOf(...words);

    expect(errors).toEqual([expect.stringContaining(remedy)]);
    expect(errors.join()).not.toContain("secret");
  });

  it("is an error if a glob has expanded to two files", () => {
    const files = [file("a.json", {}), file("b.json", { encrypt_key: "AAAA" })];

    expect(errorsOf("-config-file", ...files)).toEqual([
      expect.stringContaining("Repeat -config-file for each value"),
    ]);
  });

  it.each([
    [["", ""], {}],
    [["-rejoin", "true"], { rejoinAfterLeave: true }],
    [["-bind=127.0.0.1", "127.0.0.2"], { bind: "127.0.0.1" }],
    [["-advertise", "127.0.0.1", "::1", "127.0.0.3", ""], { advertise: "127.0.0.1" }],
  ])("only causes a warning in %j, which loses nothing", (words, expected) => {
    const { config, notices } = loadConfig(words, () => "h");

    expect(config).toMatchObject(expected);
    expect(notices).toContainEqual(expect.stringContaining("is not a flag, and is ignored"));
  });
});

describe("loadConfig (agent specification §1, §2)", () => {
  it("falls back to the host name and the documented defaults", () => {
    const config = load();

    expect(config).toMatchObject({
      nodeName: "this-host",
      bind: "0.0.0.0",
      rpcAddress: "127.0.0.1:7373",
      logLevel: "INFO",
      protocol: 5,
      retryIntervalMs: 30_000,
      broadcastTimeoutMs: 5_000,
      tombstoneTimeoutMs: 86_400_000,
      enableCompression: true,
    });
  });

  it("decodes every key of a file to its field", () => {
    for (const entry of fieldKeys) {
      const samples = {
        text: ["x.example", "x.example"],
        boolean: [!entry.defaultValue, !entry.defaultValue],
        count: [900, 900],
        duration: ["probe_timeout", "coalesce_delay"].includes(entry.key)
          ? (["0.4s", 400] as const)
          : (["1m", 60_000] as const),
        seconds: ["1m", 60],
        list: [["a"], ["a"]],
        items: [[{ a: 1 }], [{ a: 1 }]],
        tags: [{ a: "b" }, { a: "b" }],
      } as const;
      let [written, read]: readonly [unknown, unknown] = samples[entry.kind];
      const fixed: Record<string, string> = {
        logLevel: "DEBUG",
        logFormat: "json",
        handlerOrder: "strict",
        profile: "wan",
        encryptKey: "AAAA",
        syslogFacility: "USER",
      };
      const allowed = fixed[entry.field];
      if (allowed !== undefined) [written, read] = [allowed, allowed];
      const [group = "", key] = entry.key.split(".");
      const content = key === undefined ? { [group]: written } : { [group]: { [key]: written } };
      const path = file("one.json", { discover: "clus", ...content });

      const config = load(`-config-file=${path}`);

      expect([entry.key, config[entry.field]]).toEqual([entry.key, read]);
    }
  });

  it("merges the defaults, then files in order, then flags", () => {
    const first = file("1.json", {
      node_name: "one",
      tags: { a: "1", b: "1" },
      start_join: ["x"],
      leave_on_terminate: true,
      protocol: 4,
    });
    const second = file("2.json", {
      node_name: "two",
      tags: { b: "2" },
      start_join: ["y"],
      leave_on_terminate: false,
      protocol: -1,
    });

    const config = load(
      `-config-file=${first}`,
      `-config-file=${second}`,
      "-join=z",
      "-tag=c=3",
      "-node=",
    );

    expect(config).toMatchObject({
      nodeName: "two",
      tags: { a: "1", b: "2", c: "3" },
      startJoin: ["x", "y", "z"],
      leaveOnTerminate: false,
      protocol: 4,
    });
  });

  it("treats 0 and an empty string as unset only for the documented settings", () => {
    const first = file("1.json", {
      label: "a",
      disable_rpc: true,
      dns_ttl: 5,
      dns_prefer: "zone",
      consul_addr: ":8500",
    });
    const second = file("2.json", {
      label: "",
      disable_rpc: false,
      dns_ttl: 0,
      packet_size: 0,
      retry_interval: "",
      dns_prefer: "",
      encrypt_verify_incoming: false,
      enable_compression: false,
    });
    const flags = ["-label=", "-dns-ttl=", "-consul-addr=", "-disable-compression=false"];

    const { config, origin } = loadConfig(
      [`-config-file=${first}`, `-config-file=${second}`, ...flags],
      () => "h",
    );

    expect(config).toMatchObject({
      label: "a",
      disableRpc: false,
      dnsTtlSeconds: 0,
      packetSizeBytes: 1400,
      retryIntervalMs: 30_000,
      dnsPreferredTag: "",
      consulAddress: "",
      encryptVerifyIncoming: false,
      enableCompression: true,
    });
    expect([origin("label"), origin("dnsPreferredTag")]).toEqual([
      ` (key 'label' in '${first}')`,
      ` (key 'dns_prefer' in '${second}')`,
    ]);
  });

  it.each(fieldKeys.filter(({ kind }) => kind === "boolean"))(
    "lets a later file turn $key off",
    ({ key, field }) => {
      const flags = [true, false].map((value, index) => {
        const content = key
          .split(".")
          .reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
        return `-config-file=${file(`${index}.json`, content)}`;
      });

      expect(load(...flags)[field]).toBe(false);
    },
  );

  it("lets a later zero turn dns_ttl and handler_timeout off, but not empty text", () => {
    const flagFor = (value: string): string =>
      `-config-file=${file(`${value}.json`, { dns_ttl: value, handler_timeout: value })}`;
    const first = flagFor("30s");

    expect(load(first, flagFor("0s"))).toMatchObject({ dnsTtlSeconds: 0, handlerTimeoutMs: 0 });
    expect(load(first, "-dns-ttl=0s").dnsTtlSeconds).toBe(0);
    expect(load(first, flagFor(""), "-dns-ttl=")).toMatchObject({
      dnsTtlSeconds: 30,
      handlerTimeoutMs: 30_000,
    });
  });

  it("reads gateway settings from files and flags, with the TTL in seconds or as a duration", () => {
    const path = file("a.json", { http_names: ["one.example"], dns_ttl: 5, dns_domain: "x." });

    expect(load()).toMatchObject({ httpAddress: "", dnsAddress: "", dnsDomain: "serf." });
    expect(load(`-config-file=${path}`).dnsTtlSeconds).toBe(5);
    expect(
      load(
        `-config-file=${path}`,
        "-http-addr=127.0.0.1:8373",
        "-dns-addr=127.0.0.1:8653",
        "-http-name=two.example",
        "-dns-domain=cluster.",
        "-dns-ttl=1m",
      ),
    ).toMatchObject({
      httpAddress: "127.0.0.1:8373",
      dnsAddress: "127.0.0.1:8653",
      httpNames: ["one.example", "two.example"],
      dnsDomain: "cluster.",
      dnsTtlSeconds: 60,
    });
    expect(errorsOf("-dns-ttl=1500ms")).toEqual([
      "Invalid TTL: 1.5s. It must be whole seconds, 0 to 2147483647 (flag -dns-ttl)",
    ]);
  });

  it("reads a directory one level deep, only *.json, in byte order", () => {
    const directory = join(tempRoot, "conf");
    mkdirSync(directory);
    mkdirSync(join(directory, "sub.json"));
    writeFileSync(join(directory, "b.json"), '{"node_name": "b"}');
    writeFileSync(join(directory, "a.json"), '{"node_name": "a"}');
    writeFileSync(join(directory, "c"), '{"node_name": "c"}');

    expect(load(`-config-dir=${directory}`).nodeName).toBe("b");
  });

  it("ignores the case of keys, and harmless text after the object", () => {
    const path = file("a.json", '{"NODE_Name": "x", "bind": null} trailing {');

    expect(load(`-config-file=${path}`)).toMatchObject({ nodeName: "x", bind: "0.0.0.0" });
  });

  it("rejects settings after a surplus brace, without quoting them", () => {
    const path = file("a.json", '{"tags": {"role": "web"}},\n"rpc_auth": "hunter2"}');

    const errors = errorsOf(`-config-file=${path}`);

    expect(errors).toEqual([expect.stringMatching(/a\.json.*line 1.*HashiCorp Serf ignores/)]);
    expect(String(errors)).not.toContain("hunter2");
  });

  it("looks up the host name only if no node name is given", () => {
    let lookupCount = 0;
    const hostName = (): string => `asked ${(lookupCount += 1)}`;

    const named = loadConfig(["-node=given"], hostName).config.nodeName;
    const unnamed = loadConfig([], hostName).config.nodeName;

    expect([named, unnamed, lookupCount]).toEqual(["given", "asked 1", 1]);
  });

  it("converts the deprecated role to a tag, with a warning", () => {
    const { config, notices } = loadConfig(["-role=web", "-tag=role=db", "-rejoin"], () => "h");

    expect(config.tags).toEqual({ role: "web" });
    expect(notices).toEqual([
      "Deprecation warning: 'Role' has been replaced with 'Tags'",
      "Warning: 'RejoinAfterLeave' enabled without snapshot file",
    ]);
  });

  it("warns if treating a zero value as unset changes the result", () => {
    const [site, host] = [join(tempRoot, "site.json"), join(tempRoot, "host.json")];
    writeFileSync(site, '{"http_addr": ":8373", "enable_syslog": true, "dns_prefer": "zone"}');
    writeFileSync(
      host,
      '{"http_addr": "", "dns_prefer": "", "bind": "", "rejoin_after_leave": false, "retry_max_attempts": 0}',
    );
    const files = [`-config-file=${site}`, `-config-file=${host}`];
    const noticesOf = (...words: string[]) => loadConfig(words, () => "h").notices.toSorted();

    expect(noticesOf(...files, "-syslog=false", "-retry-interval=0s")).toEqual([
      `Warning: "" (key 'http_addr' in '${host}') is treated as unset, so the earlier value (key 'http_addr' in '${site}') applies`,
      "Warning: 0 (flag -retry-interval) is treated as unset, so the default applies",
    ]);
    expect(noticesOf(...files, "-http-addr=:9000")).toEqual([]);
  });

  it("raises intervals that are too short to their minimum", () => {
    const loaded = loadConfig(["-retry-interval=1ms", "-broadcast-timeout=10ms"], () => "h");

    expect(loaded.config).toMatchObject({ retryIntervalMs: 1000, broadcastTimeoutMs: 1000 });
    expect(loaded.notices).toHaveLength(2);
  });

  it.each([
    [["-tag=foo"], "Error: Invalid tag: 'foo'"],
    [["-tag==x"], "Error: Invalid tag: '=x'"],
    [["-retry-interval=foo"], 'Error: time: invalid duration "foo"'],
    [["-retry-interval=5"], 'Error: time: missing unit in duration "5"'],
    [["-event-handler=foo=bar"], "Invalid event script: Event 'foo' invoking 'bar'"],
    [["-event-handler=User:x=bar"], "Invalid event script: Event 'User:x' invoking 'bar'"],
    [
      ["-log-level=BOGUS"],
      "Invalid log level: BOGUS. Valid log levels are: [TRACE DEBUG INFO WARN ERR]",
    ],
    [["-bind=127.0.0.1:foo"], "Invalid bind address: lookup tcp/foo: unknown port"],
    [["-bind=127.0.0.1:99999"], "Invalid bind address: address 99999: invalid port"],
    [["-bind=[::1"], "Invalid bind address: address [::1: missing ']' in address"],
    [["-bind=::1"], "Invalid bind address: address ::1: too many colons in address: use [::1]"],
    [["-encrypt=*"], "Invalid encryption key: illegal base64 data at input byte 0"],
    [["-profile=bogus"], "Unknown profile: bogus"],
  ])("rejects %j with HashiCorp Serf's message and the flag name", (words, message) => {
    const errors = errorsOf(...words);

    expect(errors).toHaveLength(1);
    expect(errors[0]?.slice(0, message.length)).toBe(message);
    expect(errors[0]).toContain(`(flag ${words[0]?.split("=")[0]}`);
  });

  it.each([
    ["reconnect_interval", "-5s", "Invalid duration: it must not be negative"],
    ["handler_timeout", "-1h", "Invalid duration: it must not be negative"],
    ["query_size_limit", -5, "Invalid size limit: -5. It must be 1 to 1048576 bytes"],
    [
      "query_response_size_limit",
      1e9,
      "Invalid size limit: 1000000000. It must be 1 to 1048576 bytes",
    ],
    ["user_event_size_limit", -1, "Invalid size limit: -1"],
    ["dns_ttl", "1500ms", "Invalid TTL: 1.5s. It must be whole seconds, 0 to 2147483647"],
  ])("rejects %s = %j, reporting the setting and its file", (key, value, message) => {
    const path = file("a.json", { [key]: value });

    expect(errorsOf(`-config-file=${path}`)).toEqual([`${message} (key '${key}' in '${path}')`]);
  });

  it("explains that an unrelated JSON file in the directory is loaded as configuration", () => {
    for (const content of [["a key"], { role2: "web", rack: "7" }]) {
      const path = file("other.json", content);

      expect(errorsOf(`-config-dir=${tempRoot}`).at(-1)).toContain(
        `This file is not an agent configuration, but every *.json file in '${tempRoot}' is loaded as configuration.`,
      );
      expect(errorsOf(`-config-file=${path}`).join()).not.toContain("loaded as configuration");
    }
    file("other.json", { bind: "127.0.0.1", bogus: 1 });
    expect(errorsOf(`-config-dir=${tempRoot}`).join()).not.toContain("loaded as configuration");
  });

  it("reads UTF-16, and reports the line number of invalid UTF-8", () => {
    const path = join(tempRoot, "a.json");
    writeFileSync(path, Buffer.from('\ufeff{"node_name": "café"}\r\n', "utf16le"));
    expect(load(`-config-file=${path}`).nodeName).toBe("café");

    writeFileSync(path, Buffer.from('{\n"node_name": "caf\xe9"}', "latin1"));
    expect(() => load(`-config-file=${path}`)).toThrow(`${path}': line 2 is not UTF-8 text`);
  });

  it.each([
    [
      '{"bogus": 1, "node_name": 5}',
      "2 error(s) decoding:\n\n* '' has invalid keys: bogus\n* 'node_name' expected type 'string', got unconvertible type 'float64', value: '5'",
    ],
    [
      '{"nod_name": "a"}',
      "1 error(s) decoding:\n\n* '' has invalid keys: nod_name. Did you mean \"node_name\"?",
    ],
    ["[]", "'' expected a map, got 'slice'"],
    ['{"a": ', "unexpected EOF"],
    ["", "EOF: the file is empty. It must contain a JSON object, such as {}"],
    [" \n", "EOF: the file is empty. It must contain a JSON object, such as {}"],
    ['{"retry_interval": "foo"}', "time: invalid duration \"foo\" (key 'retry_interval')"],
    ['{"tags": []}', "1 error(s) decoding:\n\n* 'tags' expected a map, got 'slice'"],
    [
      '{"event_handlers": "x"}',
      "1 error(s) decoding:\n\n* 'event_handlers': source data must be an array or slice, got string",
    ],
    [
      '{"tags": {"a": 1}}',
      "1 error(s) decoding:\n\n* 'tags[a]' expected type 'string', got unconvertible type 'float64', value: '1'",
    ],
    [
      '{"event_handlers": [], "EVENT_HANDLERS": []}',
      "1 error(s) decoding:\n\n* '' has invalid keys: EVENT_HANDLERS",
    ],
    ['{"a" 1}', "invalid character '1' after object key (line 1, column 6)"],
  ])("reports the decoding error for %s", (content, why) => {
    const path = file("a.json", content);

    expect(errorsOf(`-config-file=${path}`)).toEqual([`Error decoding '${path}': ${why}`]);
  });

  it("truncates a fractional value of an integer setting", () => {
    expect(load(`-config-file=${file("a.json", '{"protocol": 4.5}')}`).protocol).toBe(4);
  });

  it("reports all errors together, each with its flag or its file and setting", () => {
    const bad = file(
      "bad.json",
      '{"bogus": true, "retry_interval": "x", "reconnect_timeout": "5"}',
    );
    const good = file(
      "good.json",
      '{"log_level": "LOUD", "bind": "::1", "event_handlers": ["a=b"]}',
    );
    const missing = join(tempRoot, "missing.json");

    const errors = errorsOf(
      `-config-file=${bad}`,
      `-config-file=${missing}`,
      `-config-file=${good}`,
      "-profile=x",
      "-tag=y",
      "-tag=z",
      "-retry-interval=w",
    );

    expect(errors).toEqual([
      "Error: Invalid tag: 'y' (flag -tag: expected key=value)",
      "Error: Invalid tag: 'z' (flag -tag: expected key=value)",
      'Error: time: invalid duration "w" (flag -retry-interval)',
      `Error decoding '${bad}': 1 error(s) decoding:\n\n* '' has invalid keys: bogus`,
      `Error decoding '${bad}': time: invalid duration "x" (key 'retry_interval')`,
      `Error decoding '${bad}': time: missing unit in duration "5" (key 'reconnect_timeout')`,
      `Error reading '${missing}': open ${missing}: no such file or directory`,
      `Invalid event script: Event 'a' invoking 'b' (key 'event_handlers' in '${good}')`,
      `Invalid log level: LOUD. Valid log levels are: [TRACE DEBUG INFO WARN ERR] (key 'log_level' in '${good}')`,
      `Invalid bind address: address ::1: too many colons in address: use [::1] (key 'bind' in '${good}')`,
      "Unknown profile: x. Valid profiles are: [lan wan local] (flag -profile)",
    ]);
  });

  it.skipIf(process.platform === "win32")(
    "names a broken link in a directory, and still checks the other files",
    () => {
      const [lock, loop] = [join(tempRoot, ".#web.json"), join(tempRoot, "loop.json")];
      symlinkSync("ada@laptop.4242", lock);
      symlinkSync(loop, loop);
      file("web.json", { profile: "x" });

      expect(errorsOf(`-config-dir=${tempRoot}`)).toEqual([
        `Error reading '${lock}': open ${lock}: no such file or directory. It is a dangling symbolic link: remove or repair it`,
        expect.stringContaining(`Error reading '${loop}'`),
        expect.stringContaining("Unknown profile: x"),
      ]);
    },
  );

  it("does not suggest a hexadecimal group of an IPv6 address as its port", () => {
    expect(errorsOf("-bind=2001:db8::1:abcd")[0]).toContain(": use [2001:db8::1:abcd] (flag");
  });

  it("keeps the log level of a running agent if the configured one is invalid (§7)", () => {
    const words = ["-log-level=LOUD", "-event-handler=x.sh"];

    const { config, notices } = loadConfig(words, () => "h", { keepLevel: "WARN" });

    expect(config).toMatchObject({ logLevel: "WARN", eventHandlers: ["x.sh"] });
    expect(notices).toEqual([
      "Invalid log level: LOUD. Valid log levels are: [TRACE DEBUG INFO WARN ERR] (flag -log-level)",
    ]);
  });
});

it.each([{ encrypt_key: "YWFhYWFhYWFhYWFhYWFhYQ==" }, { keyring_file: "keyring" }])(
  "rejects an agent with %j that would send plain text but reject it",
  (key) => {
    const flag = `-config-file=${file("a.json", { ...key, encrypt_verify_outgoing: false })}`;
    const relaxed = `-config-file=${file("b.json", { encrypt_verify_incoming: false })}`;

    expect(errorsOf(flag)).toEqual([expect.stringMatching(/encrypt_verify_incoming.*a\.json/)]);
    expect(load(flag, relaxed).encryptVerifyOutgoing).toBe(false);
  },
);

it("rejects a negative A record limit", () => {
  expect(() => load("-dns-a-record-limit=-1")).toThrow("Invalid A record limit: -1");
});
