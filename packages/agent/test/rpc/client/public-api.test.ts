import { expect, it } from "vitest";
import * as api from "../../../src/rpc/client/index.ts";

it("exports exactly this from @x/agent/rpc-client", () => {
  expect(Object.keys(api).toSorted()).toEqual([
    "DEFAULT_RPC_ADDRESS",
    "NO_ROOM",
    "RpcClient",
    "RpcError",
    "ServiceError",
    "Subscription",
    "addressText",
    "connectRpc",
    "decodeText",
    "encodeText",
    "memberJson",
  ]);
});
