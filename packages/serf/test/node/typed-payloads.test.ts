import { deepStrictEqual } from "node:assert";
import { runInNewContext } from "node:vm";
import { encode } from "@msgpack/msgpack";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { afterEach, describe, expect, it, vi } from "vitest";
import { payloadText } from "@x/serf";
import { createTestNetwork } from "@x/serf/testing";
import { defineEvent, defineQuery, type PayloadProblem } from "@x/serf/typed";
import { decodeValue, encodeValue } from "../../src/node/typed/payload-codec.ts";

const NAMES = ["web-1", "web-2", "web-3"] as const;

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

function parseNumber(value: unknown): number {
  if (typeof value === "number") return value;
  throw new TypeError("no number");
}

afterEach(() => void vi.restoreAllMocks());

describe("a typed event", () => {
  it("arrives as the value that was sent, without events of other names", async () => {
    const deploy = defineEvent<object>("deploy");
    const value = { version: "1.4.2 ✓", at: new Date(5), hosts: [1, null], key: Uint8Array.of(1) };
    const network = createTestNetwork();
    const [first, second] = await network.startCluster(NAMES);
    const received = deploy.receive(second);

    first.userEvent("other", "text");
    deploy.send(first, { ...value, absent: undefined });
    await network.advance(1_000);
    await network.close();

    expect((await all(received)).map((each) => each.value)).toStrictEqual([value]);
  });

  it("is standard MessagePack", async () => {
    const [serf] = await createTestNetwork().startCluster(["web-1"]);
    const count = defineEvent<object>("count");
    const received = count.receive(serf);

    count.send(serf, { n: 1 });
    await serf.close();

    expect((await all(received))[0]?.event.payload).toEqual(Uint8Array.of(0x81, 0xa1, 0x6e, 1));
  });

  it.each([
    ["text", "version 2"],
    ["nothing", ""],
    ["an invalid type byte", Uint8Array.of(0xc1)],
    ["an array that claims four billion items", Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff)],
    ["arrays within arrays", new Uint8Array(400).fill(0x91)],
    ["a value that `parse` rejects", Uint8Array.of(0xc3)],
  ])("reports %s as undecodable, and keeps receiving", async (_, payload) => {
    const count = defineEvent("count", { parse: parseNumber });
    const [serf] = await createTestNetwork().startCluster(["web-1"]);
    const problems: PayloadProblem[] = [];
    const received = count.receive(serf, { onProblem: (problem) => problems.push(problem) });

    serf.userEvent("count", payload);
    count.send(serf, 7);
    await serf.close();

    expect(await all(received)).toMatchObject([{ value: 7 }]);
    expect(problems).toMatchObject([{ kind: "undecodable", name: "count" }]);
  });

  it("warns once per kind of problem if there is no onProblem callback", async () => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const [serf] = await createTestNetwork().startCluster(["web-1"]);
    const received = defineEvent("count").receive(serf, { bufferLimit: 2 });

    for (const text of ["one", "two", "three"]) serf.userEvent("count", text);
    await serf.close();
    await all(received);

    expect(warned.mock.calls.map(([text]) => text)).toEqual([
      '"count": undecodable: "not a single MessagePack value"',
      '"count": overflow: "1 events were dropped"',
    ]);
  });

  it("round-trips a value at the maximum nesting depth", async () => {
    const [serf] = await createTestNetwork().startCluster(["web-1"]);
    const nested = (depth: number): unknown => (depth === 1 ? [] : [nested(depth - 1)]);
    const tree = defineEvent("tree");
    const received = tree.receive(serf);

    tree.send(serf, nested(31));
    expect(() => tree.send(serf, nested(32))).toThrow("Too deep");
    await serf.close();

    expect(await all(received)).toMatchObject([{ value: nested(31) }]);
  });

  it("cannot be awaited with an async `until` condition", async () => {
    const condition = (async () => false) as unknown as () => boolean;

    await expect(createTestNetwork().until(condition)).rejects.toThrow("returned a promise");
  });

  it.each<[unknown, string]>([
    [{ hosts: new Set([1]) }, "value.hosts is a Set: a payload cannot contain a Map or a Set"],
    [{ cause: new Error("x") }, "value.cause is an Error: convert it to a string"],
    [
      { ids: [1, 2n ** 60n] },
      "value.ids[1] is the bigint 1152921504606846976: convert it to a number or a string",
    ],
    [new ArrayBuffer(4), "value is an ArrayBuffer: wrap it in a Uint8Array"],
    [{ load: new Float64Array(2) }, "value.load is a Float64Array: convert it with Array.from"],
    [{ at: new Date("soon") }, "value.at is an invalid Date"],
    [{ done() {} }, "value.done is a Function"],
    [JSON.parse('{"a":{"__proto__":1}}'), "value.a.__proto__ cannot be decoded by the receiver"],
    [runInNewContext("({ hosts: new Map() })"), "value.hosts is a Map"],
  ])("rejects a value that would not round-trip: %o", (value, message) => {
    expect(() => defineEvent("state").send({ userEvent() {} }, value)).toThrow(message);
  });

  it("round-trips objects with arbitrary keys", async () => {
    const inherited = Object.getOwnPropertyNames(Object.prototype);
    const text = fc.oneof(
      fc.constantFrom("constructor", "prototype", "\uFEFFprototype"),
      fc.constantFrom(...inherited, "then", "toJSON", "length", "0"),
      fc.string({ unit: "binary", maxLength: 4 }),
    );
    const key = text.filter((each) => each !== "__proto__");
    const leaf = fc.oneof(text, fc.integer(), fc.constantFrom(null, new Date(5), Uint8Array.of(1)));
    const objectOf = (item: fc.Arbitrary<unknown>): fc.Arbitrary<object> =>
      fc.array(fc.tuple(key, item), { maxLength: 3 }).map((pairs) => Object.fromEntries(pairs));
    const nested = fc.oneof(leaf, objectOf(leaf), fc.array(objectOf(leaf), { maxLength: 2 }));

    await fc.assert(
      fc.property(objectOf(nested), (value) => {
        deepStrictEqual(decodeValue(encodeValue(value), undefined), value);
      }),
      { numRuns: runCount(2_000) },
    );
  });

  it.each(["plain", "prototype"])('rejects a received key "__proto__" beside %j', (note) => {
    const payload = encode(JSON.parse(`{"note":"${note}","data":[{"__proto__":{"admin":true}}]}`));

    expect(() => decodeValue(payload, undefined)).toThrow("__proto__");
  });

  it("sends no number as an ASCII digit, and reads no lone digit as a number", () => {
    const hex = (value: unknown): string => Buffer.from(encodeValue(value)).toString("hex");

    expect([47, 48, 57, 58, [53], "5"].map(hex)).toEqual([
      "2f",
      "cc30",
      "cc39",
      "3a",
      "9135",
      "a135",
    ]);
    for (const number of [48, 52.5, 57])
      expect(decodeValue(encodeValue(number), undefined)).toBe(number);
    for (const digit of "0123456789")
      expect(() => decodeValue(Buffer.from(digit), undefined)).toThrow(`the text "${digit}" or`);
    expect([5, 47, 58].map((byte) => decodeValue(Uint8Array.of(byte), undefined))).toEqual([
      5, 47, 58,
    ]);
  });

  it("carries values from another realm, and 64-bit integers from other languages", async () => {
    const [serf] = await createTestNetwork().startCluster(["web-1"]);
    const state = defineEvent("state");
    const received = state.receive(serf);

    state.send(
      serf,
      runInNewContext("({ at: new Date(5), key: Uint8Array.of(1), ms: [2 ** 40] })"),
    );
    serf.userEvent("state", Buffer.from("92cf0020000000000001d3fffffffffffffffb", "hex"));
    await serf.close();

    expect((await all(received)).map(({ value }) => value)).toEqual([
      { at: new Date(5), key: Uint8Array.of(1), ms: [2 ** 40] },
      [2n ** 53n + 1n, -5],
    ]);
  });
});

describe("a typed query", () => {
  it("yields the responses, and reports failures on either side", async () => {
    const double = defineQuery("double", { parseQuestion: parseNumber, parseAnswer: parseNumber });
    await using network = createTestNetwork();
    const [first, second, third] = await network.startCluster(NAMES);
    const problems: PayloadProblem[] = [];
    const onProblem = (problem: PayloadProblem): void => void problems.push(problem);
    void double.answer(first, async (number) => 2 * number);
    void double.answer(second, () => Promise.reject(new Error("disk full")), { onProblem });
    void defineQuery("double").answer(third, () => "many");

    const responses = double.ask(first, 21, { onProblem });

    expect(await network.until(all(responses))).toEqual([{ from: "web-1", value: 42 }]);
    expect(responses.missing()).toEqual(["web-2"]);
    expect(problems.toSorted((a, b) => a.kind.localeCompare(b.kind))).toMatchObject([
      { kind: "unanswered", from: "web-1", message: "disk full" },
      { kind: "undecodable", from: "web-3", message: "no number" },
    ]);
  });

  it("reports an oversized response with a clear message", async () => {
    const dump = defineQuery<null, string>("dump");
    await using network = createTestNetwork();
    const [serf] = await network.startCluster(["web-1"]);
    const messages: string[] = [];
    void dump.answer(serf, () => "x".repeat(2_000), {
      onProblem: ({ message }) => messages.push(message),
    });

    dump.ask(serf, null).close();
    await network.advance(0);

    expect(messages).toEqual(["response exceeds limit of 1024 bytes"]);
  });

  it("runs at most 1,024 handlers concurrently", async () => {
    const slow = defineQuery<number, number>("slow");
    await using network = createTestNetwork();
    const [serf] = await network.startCluster(["web-1"]);
    const respond = vi.fn<() => Promise<number>>(() => new Promise(() => undefined));
    const problems: PayloadProblem[] = [];
    void slow.answer(serf, respond, {
      bufferLimit: 2_000,
      onProblem: (each) => problems.push(each),
    });

    for (let number = 0; number < 1_025; number += 1) slow.ask(serf, number).close();
    await network.advance(0);

    expect(respond).toHaveBeenCalledTimes(1_024);
    expect(problems).toMatchObject([{ kind: "unanswered" }]);
  });
});

describe("payloadText", () => {
  it("decodes bytes or an object with a payload, and rejects other values", () => {
    const payload = new TextEncoder().encode("größer");

    expect([payloadText({ payload }), payloadText(payload)]).toEqual(["größer", "größer"]);
    expect(() => payloadText({} as Uint8Array)).toThrow(
      "must be a Uint8Array or an object with a payload",
    );
  });
});

it("keeps a leading U+FEFF in long strings and keys", async () => {
  await using network = createTestNetwork();
  const serf = await network.start({ name: "app", userEventSizeLimit: 2_000 });
  const text = `\uFEFF${"x".repeat(300)}`;
  const value = { [text]: [text, 2 ** 40, new Date(0), Uint8Array.of(0xef, 0xbb, 0xbf), null] };
  const file = defineEvent("file");
  const received = file.receive(serf)[Symbol.asyncIterator]().next();

  file.send(serf, value);

  expect((await network.until(received)).value.value).toEqual(value);
});
