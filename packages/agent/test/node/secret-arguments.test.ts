import { startSerf } from "@x/serf/node";
import { startSwim } from "@x/swim/node";
import { expect, it } from "vitest";
import { completeConfig } from "../../src/config/complete-config.ts";
import { connectRpc } from "../../src/rpc/client/connect-rpc.ts";

const SECRET = Buffer.alloc(16, 7).toString("base64");
const wrapped = [SECRET] as never;
const member = { name: "web-1", bind: "127.0.0.1:0" };

it.each<[string, () => unknown]>([
  ["encryptKey of startSwim", () => startSwim({ ...member, encryptKey: wrapped })],
  ["encryptKey of startSerf", () => startSerf({ ...member, encryptKey: wrapped })],
  ["keyring of startSerf", () => startSerf({ ...member, keyring: wrapped })],
  ["authKey of connectRpc", () => connectRpc({ address: "127.0.0.1:0", authKey: wrapped })],
  ["encryptKey of a configuration", () => completeConfig({ encryptKey: wrapped } as never)],
  ["servicesToken of a configuration", () => completeConfig({ servicesToken: wrapped } as never)],
])("the type error for %s does not show the secret", async (_name, call) => {
  const message = await Promise.resolve().then(call).catch(String);

  expect(message).toMatch(/^TypeError: \S+ must be .+, got /);
  expect(message).not.toContain(SECRET);
});
