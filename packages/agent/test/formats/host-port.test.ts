import { describe, expect, it } from "vitest";
import { AddressError, parsePort, splitHostPort } from "../../src/formats/host-port.ts";
import { findService } from "../../src/formats/named-ports.ts";

describe("splitHostPort", () => {
  it.each(["010.001.002.003", "10.1.2", "127.1", "0x7f.0.0.1", "2130706433"])(
    "rejects %s, which libc would parse as a legacy IPv4 notation",
    (host) => {
      expect(() => splitHostPort(`${host}:7946`)).toThrow(AddressError);
      expect(() => splitHostPort(`${host}:7946`)).toThrow(`lookup ${host}: no such host`);
    },
  );

  it.each(["10.1.0.2", "seed-1", "1a", "3.example.test", "123456789012", "fd00::1"])(
    "accepts the host %s",
    (host) => {
      const text = host.includes(":") ? `[${host}]:1` : `${host}:1`;

      expect(splitHostPort(text)).toEqual({ host, port: "1" });
    },
  );
});

describe("parsePort", () => {
  it.each([
    ["", 0],
    ["7946", 7_946],
    ["ssh", 22],
    ["SSH", 22],
    ["https", 443],
  ])("reads %j", (text, port) => {
    expect(parsePort(text)).toBe(port);
  });

  it("rejects an unknown service name", () => {
    expect(() => parsePort("nosuchservice")).toThrow("lookup tcp/nosuchservice: unknown port");
  });
});

describe("findService", () => {
  const services = "# names\nntp 123/udp\r\nssh\t22/tcp # Secure Shell\nhttp 80/tcp www www-http\n";

  it.each([
    ["ssh", 22],
    ["www", 80],
    ["ntp", undefined],
    ["secure", undefined],
  ])("finds %s", (name, port) => {
    expect(findService(services, name)).toBe(port);
  });
});
