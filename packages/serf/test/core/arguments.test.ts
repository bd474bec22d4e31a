import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import {
  argumentKinds,
  checkOptions,
  payloadBytes,
  plainTags,
  type Payload,
  type TagsInput,
} from "../../src/core/arguments.ts";

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));

describe("payloadBytes", () => {
  it("takes text as UTF-8, and bytes as they are", () => {
    expect(payloadBytes("v1.2.3 ✓")).toEqual(bytes("v1.2.3 ✓"));
    expect(payloadBytes(Buffer.from("v1"))).toEqual(Buffer.from("v1"));
    expect(payloadBytes(undefined)).toBeUndefined();
    expect(payloadBytes(null)).toBeUndefined();
  });

  it("takes bytes of another realm, as test runners have them", () => {
    const foreign = runInNewContext("new Uint8Array([1, 2])") as Uint8Array;

    expect(payloadBytes(foreign)).toBe(foreign);
  });

  it.each([
    [5, "payload is 5: give text or a Uint8Array"],
    [{ version: 1 }, "payload is of type Object: give text or a Uint8Array"],
    [["v1", 2, null, 4, 5], 'payload is ["v1", 2, null, 4, …]: give text or a Uint8Array'],
  ])("refuses %j and says so", (payload, message) => {
    expect(() => payloadBytes(payload as unknown as Payload)).toThrow(new TypeError(message));
  });
});

describe("plainTags", () => {
  it("takes an object or a Map", () => {
    expect(plainTags("tags", { role: "web" })).toEqual({ role: "web" });
    expect(plainTags("tags", new Map([["role", "web"]]))).toEqual({ role: "web" });
  });

  it.each([
    [{ port: 80 }, 'tags["port"] is 80: give text'],
    [new Map([["a", undefined]]), 'tags["a"] is undefined: give text'],
    [new Set(["web"]), "tags is of type Set: give an object or a Map"],
    [["role=web"], 'tags is ["role=web"]: give an object or a Map'],
    ["role=web", 'tags is "role=web": give an object or a Map'],
    [null, "tags is null: give an object or a Map"],
  ])("refuses %j and says so", (tags, message) => {
    expect(() => plainTags("tags", tags as unknown as TagsInput)).toThrow(new TypeError(message));
  });
});

describe("checkOptions", () => {
  const kinds = { profile: argumentKinds.text, coalesce: argumentKinds.flag };

  it("accepts what is known, and `undefined` for what is not given", () => {
    expect(() => checkOptions("x", { profile: "wan", coalesce: undefined }, kinds)).not.toThrow();
  });

  it.each([
    [{ coalesce: "no" }, 'coalesce is "no": give true or false'],
    ["wan", 'argument "options" of x is "wan": give an object'],
    [null, 'argument "options" of x is null: give an object'],
    [{ profile: 1n }, "profile is 1: give text"],
  ])("refuses %o and says so", (options, message) => {
    expect(() => checkOptions("x", options, kinds)).toThrow(new TypeError(message));
  });

  it("quotes no more than the beginning of a long text", () => {
    expect(() => checkOptions("x", { coalesce: "a".repeat(1_000) }, kinds)).toThrow(
      `coalesce is "${"a".repeat(60)}"…: give true or false`,
    );
  });
});
