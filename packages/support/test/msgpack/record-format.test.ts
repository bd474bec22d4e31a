import { decode, encode } from "@msgpack/msgpack";
import { describe, expect, it } from "vitest";
import {
  list,
  optional,
  record,
  RecordFormat,
  text,
  unsigned,
  type Format,
} from "../../src/msgpack/record-format.ts";
import { MsgpackReader } from "../../src/msgpack/msgpack-reader.ts";
import { MsgpackWriter } from "../../src/msgpack/msgpack-writer.ts";

interface Host {
  readonly kind: "host";
  readonly name: string;
  readonly ports: readonly number[];
  readonly zone: string | undefined;
}

const host = record<Host>({
  kind: "host",
  name: ["Name", text],
  ports: ["Ports", list(unsigned(0xffff), 8, "ports")],
  zone: ["AZ", optional(text)],
});

function read<Value>(format: Format<Value>, value: unknown): Value {
  return format.read(new MsgpackReader(encode(value)));
}

describe("record", () => {
  it("writes the keys in sorted order and omits the kind", () => {
    const writer = new MsgpackWriter();

    host.write(writer, { kind: "host", name: "web", ports: [80], zone: undefined });

    expect(JSON.stringify(decode(writer.finish()))).toBe('{"AZ":null,"Name":"web","Ports":[80]}');
  });

  it.each([[{}], [[]], [null], [{ Name: null, Ports: null, AZ: null }]])(
    "reads the missing fields of %j as nil",
    (value) => {
      expect(read(host, value)).toStrictEqual({
        kind: "host",
        name: "",
        ports: [],
        zone: undefined,
      });
    },
  );

  it("shares no object between the values that it reads", () => {
    expect(read(host, {}).ports).not.toBe(read(host, {}).ports);
  });
});

describe("RecordFormat", () => {
  it("keeps a custom default for a missing field, but not for nil", () => {
    const format = new RecordFormat(() => ({ port: 7946 }), { port: ["Port", unsigned(0xffff)] });

    expect([read(format, {}), read(format, { Port: null })]).toEqual([{ port: 7946 }, { port: 0 }]);
  });
});
