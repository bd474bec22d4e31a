import { encode } from "@msgpack/msgpack";
import { decode } from "@msgpack/msgpack";
import { beforeEach, describe, expect, it } from "vitest";
import { ResponseDispatcher } from "../../../src/rpc/client/response-dispatcher.ts";
import { RpcError } from "../../../src/rpc/client/rpc-error.ts";

let table: ResponseDispatcher;
let callbacks: unknown[];
beforeEach(() => {
  table = new ResponseDispatcher();
  callbacks = [];
});

function call(seq: bigint, hasBody: boolean): void {
  table.expectReply(seq, {
    hasBody,
    onReply: (error, body) => callbacks.push([seq, error, body && decode(body)]),
    onLost: (error) => callbacks.push([seq, error.code]),
  });
}

function feed(...values: unknown[]): void {
  table.handleBytes(Buffer.concat(values.map((value) => encode(value))));
}

describe("ResponseDispatcher (RPC specification §12)", () => {
  it("matches out-of-order responses by sequence number", () => {
    call(1n, true);
    call(2n, false);

    feed({ Error: "", Seq: 2 }, { Error: "", Seq: 1 }, { Members: [] });

    expect(callbacks).toEqual([
      [2n, "", undefined],
      [1n, "", { Members: [] }],
    ]);
  });

  it("reads a body after an error, except for the three bodiless errors", () => {
    for (const seq of [1n, 2n, 3n, 4n]) call(seq, true);

    feed({ Error: "2/2 nodes reported failure", Seq: 1 }, { NumErr: 2 });
    feed({ Error: "Authentication required", Seq: 2 });
    feed({ Error: "Unsupported command", Seq: 3 });
    feed({ Error: "Handshake required", Seq: 4 });

    expect(callbacks).toEqual([
      [1n, "2/2 nodes reported failure", { NumErr: 2 }],
      [2n, "Authentication required", undefined],
      [3n, "Unsupported command", undefined],
      [4n, "Handshake required", undefined],
    ]);
  });

  it("skips a header with an unknown sequence number, and its body", () => {
    call(1n, true);

    feed({ Error: "", Seq: 99 }, { Members: [] }, { Error: "", Seq: 98 }, { Error: "", Seq: 1 });
    feed({ agent: {} });

    expect(callbacks).toEqual([[1n, "", { agent: {} }]]);
  });

  it("hands records to their stream until it is unsubscribed", () => {
    table.subscribe(7n, {
      onRecord: (body) => callbacks.push(decode(body)),
      onLost: () => callbacks.push("lost"),
    });

    feed({ Error: "", Seq: 7 }, { Log: "a" });
    table.unsubscribe(7n);
    feed({ Error: "", Seq: 7 }, { Log: "b" });

    expect(callbacks).toEqual([{ Log: "a" }]);
  });

  it("fails all pending calls, including a call with a partial response", () => {
    call(1n, true);
    call(2n, false);
    table.subscribe(3n, {
      onRecord: () => {},
      onLost: (error) => callbacks.push([3n, error?.code]),
    });
    feed({ Error: "", Seq: 1 });

    table.close(new RpcError("client-closed", "client closed"), { isLocalClose: false });

    expect(callbacks).toEqual([
      [2n, "client-closed"],
      [1n, "client-closed"],
      [3n, "client-closed"],
    ]);
  });
});
