import { loopback } from "@x/test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Keyring } from "@x/swim";
import { endpointText, startSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";
import { startSwimThread } from "@x/swim/thread";

const key = new Uint8Array(32).fill(251);
const encryptKey = Buffer.from(key).toString("base64");

afterEach(() => void vi.restoreAllMocks());

describe("the options encryptKey and join", () => {
  it.each([
    ["127.0.0.1:0", startSwim],
    [`${loopback.host}:0`, startSwimThread],
  ])("admit only members with the key, at %s", async (bind, start) => {
    await using seed = await startSwim({ name: "seed", bind, keyring: Keyring.create([], key) });
    const join = endpointText(seed.localEndpoint);

    await using keyed = await start({ name: "keyed", bind, encryptKey: `${encryptKey}\n`, join });

    expect(keyed.members.map(({ name }) => name).sort()).toEqual(["keyed", "seed"]);
    await expect(
      startSwim({ name: "open", bind, join: [endpointText(keyed.localEndpoint)] }),
    ).rejects.toMatchObject({ code: "no-seed-answered" });
  });

  it("close the member if no seed responds", async () => {
    await using network = createTestNetwork();
    const transport = network.transport("lone");
    const close = vi.spyOn(transport, "close");

    await expect(
      network.until(startSwim({ name: "lone", transport, join: "nobody" })),
    ).rejects.toThrow("no seed responded");

    expect(close).toHaveBeenCalledOnce();
  });

  it.each([
    ["", "32 bytes, got 0"],
    ["AAAA", "32 bytes, got 3"],
    [`${encryptKey.slice(0, 9)} ${encryptKey.slice(9)}`, "encryptKey is not valid base64"],
  ])("reject the key %j", async (text, message) => {
    await expect(startSwim({ bind: "127.0.0.1:0", encryptKey: text })).rejects.toThrow(message);
  });

  it.each([
    [{}, 1],
    [{ keyring: Keyring.create([], key) }, 0],
  ])(
    "warn of a key that is not set, unless a keyring is given: %#",
    async (extraOptions, count) => {
      using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

      await (
        await startSwim({ bind: "127.0.0.1:0", encryptKey: undefined as never, ...extraOptions })
      ).close();

      const text = "encryptKey of startSwim is empty, so this member runs unencrypted";
      expect(warned.mock.calls.map(([warning]) => warning)).toEqual([text].slice(0, count));
    },
  );

  const other = new Uint8Array(16);
  it.each([
    ["an empty keyring gets the key", undefined, key, 0],
    ["a keyring that already has the key is unchanged", key, key, 0],
    ["a keyring with another key takes precedence, with a warning", other, other, 1],
  ])("%s", async (_, primary, used, warningCount) => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const keyring = Keyring.create([], primary);

    await using swim = await startSwim({ bind: "127.0.0.1:0", encryptKey, keyring });

    expect(swim.keyring?.keys.map((each) => [...each])).toEqual([[...used]]);
    expect(warned).toHaveBeenCalledTimes(warningCount);
  });
});
