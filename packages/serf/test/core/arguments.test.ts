import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import {
  argumentKinds,
  checkOptions,
  payloadBytes,
  normaliseTags,
  type Payload,
  type TagsInput,
} from "../../src/core/arguments.ts";

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));

describe("payloadBytes", () => {
  it("encodes strings as UTF-8, and passes bytes through", () => {
    expect(payloadBytes("v1.2.3 ✓")).toEqual(bytes("v1.2.3 ✓"));
    expect(payloadBytes(Buffer.from("v1"))).toEqual(Buffer.from("v1"));
    expect(payloadBytes(undefined)).toBeUndefined();
    expect(payloadBytes(null)).toBeUndefined();
  });

  it("accepts a Uint8Array from another realm, such as a test runner's sandbox", () => {
    const foreign = runInNewContext("new Uint8Array([1, 2])") as Uint8Array;

    expect(payloadBytes(foreign)).toBe(foreign);
  });

  it.each([
    [5, "payload must be a string or a Uint8Array, got 5"],
    [{ version: 1 }, "payload must be a string or a Uint8Array, got a value of type Object"],
    [["v1", 2, null, 4, 5], 'payload must be a string or a Uint8Array, got ["v1", 2, null, 4, …]'],
  ])("rejects %j with a descriptive error", (payload, message) => {
    expect(() => payloadBytes(payload as unknown as Payload)).toThrow(new TypeError(message));
  });
});

describe("normaliseTags", () => {
  it("accepts an object or a Map", () => {
    expect(normaliseTags("tags", { role: "web" })).toEqual({ role: "web" });
    expect(normaliseTags("tags", new Map([["role", "web"]]))).toEqual({ role: "web" });
  });

  it.each([
    [{ port: 80 }, 'tags["port"] must be a string, got 80'],
    [new Map([["a", undefined]]), 'tags["a"] must be a string, got undefined'],
    [new Set(["web"]), "tags must be an object or a Map, got a value of type Set"],
    [["role=web"], 'tags must be an object or a Map, got ["role=web"]'],
    ["role=web", 'tags must be an object or a Map, got "role=web"'],
    [null, "tags must be an object or a Map, got null"],
  ])("rejects %j with a descriptive error", (tags, message) => {
    expect(() => normaliseTags("tags", tags as unknown as TagsInput)).toThrow(
      new TypeError(message),
    );
  });
});

describe("checkOptions", () => {
  const kinds = { profile: argumentKinds.text, coalesce: argumentKinds.flag };

  it("accepts valid options, and treats `undefined` as unset", () => {
    expect(() => checkOptions("x", { profile: "wan", coalesce: undefined }, kinds)).not.toThrow();
  });

  it.each([
    [{ coalesce: "no" }, 'coalesce must be true or false, got "no"'],
    [
      "wan",
      'argument "options" of x must be an object, got a string (if it holds settings, parse it first)',
    ],
    [null, 'argument "options" of x must be an object, got null'],
    [{ profile: 1n }, "profile must be a string, got 1"],
  ])("rejects %o with a descriptive error", (options, message) => {
    expect(() => checkOptions("x", options, kinds)).toThrow(new TypeError(message));
  });

  it("truncates a long string in the error message", () => {
    expect(() => checkOptions("x", { coalesce: "a".repeat(1_000) }, kinds)).toThrow(
      `coalesce must be true or false, got "${"a".repeat(60)}"…`,
    );
  });
});
