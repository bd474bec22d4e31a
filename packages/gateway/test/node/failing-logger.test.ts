import { startNode } from "@x/gateway/node";
import { expect, it, onTestFinished, vi } from "vitest";

function fail(): never {
  throw new Error("disk full");
}

it.each([
  ["throws", fail],
  ["rejects", async () => fail()],
])("startNode keeps running and warns once if the logger %s", async (_, write) => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const log = { debug: write, info: write, warn: write, error: write };

  await using node = await startNode({
    config: { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0" },
    log,
  });
  await node.ready;

  expect(warn.mock.calls).toEqual([
    [expect.stringContaining("disk full"), { code: "LOGGER_FAILED" }],
  ]);
});
