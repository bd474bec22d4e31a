import { expect, it } from "vitest";
import { isCoreError } from "../../../src/node/driver/core-error.ts";
import { NodeDriver } from "../../../src/node/driver/node-driver.ts";
import { StubTransport } from "../harness/stub-transport.ts";
import { StubCore } from "../harness/stub-core.ts";

it("marks errors from input handling as core errors, but not errors from API calls", async () => {
  const [bug, mistake] = [new Error("bug"), new RangeError("mistake")];
  const core = new StubCore();
  core.handleDatagram = () => {
    throw bug;
  };
  const transport = new StubTransport();
  await using driver = new NodeDriver(core, transport, {});
  const datagram = { bytes: new Uint8Array(1), source: { address: "192.0.2.1", port: 1 } };

  expect(() => transport.handler?.handleDatagram(datagram, 0)).toThrow(bug);
  expect(() =>
    driver.call(() => {
      throw mistake;
    }),
  ).toThrow(mistake);

  expect([bug, mistake].map(isCoreError)).toEqual([true, false]);
});
