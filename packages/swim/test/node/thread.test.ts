/**
 * Tests members that run in a worker thread. Build the package first, because the worker runs the
 * built code rather than the sources.
 */
import { threadCode } from "#thread-code";
import { expect, it } from "vitest";
import { Keyring, KeyringError, payloadText, SwimError } from "@x/swim";
import { MemberThread } from "../../src/node/thread/member-thread.ts";
import { startSwim } from "@x/swim/node";
import { startSwimThread } from "@x/swim/thread";

const bind = "127.0.0.1:0";
const key = new Uint8Array(16).fill(1);

it("supports the same operations in a worker thread as in the main thread", async () => {
  await using plain = await startSwim({ name: "plain", bind, keyring: Keyring.create([], key) });
  const swim = await startSwimThread({ name: "thread", bind, keyring: Keyring.create([], key) });
  const events = swim.events();

  await swim.join(`127.0.0.1:${plain.localEndpoint.port}`);
  await swim.updateMeta("zone=a", { timeoutMs: 0 });
  await plain.sendReliable("thread", "hello");
  const received: string[] = [];
  for await (const event of events) {
    received.push(event.kind === "user-message" ? payloadText(event) : event.kind);
    if (event.kind === "user-message") break;
  }
  swim.keyring?.add(new Uint8Array(16));

  expect(received).toEqual(expect.arrayContaining(["member-joined", "hello"]));
  expect(swim.member("plain")).toEqual(plain.localMember);
  expect(swim.keyring?.keys).toEqual([key, new Uint8Array(16)]);
  expect(() => swim.keyring?.remove(key)).toThrow(KeyringError);
  expect(() => swim.send("nobody", "x")).toThrow(SwimError);

  await swim.leave({ timeoutMs: 0 });
  await swim.close();

  expect(swim).toMatchObject({ isClosed: true, localMember: { state: "left" } });
  expect(payloadText(swim.localMember.meta)).toBe("zone=a");
  await expect(swim.ping("plain")).rejects.toMatchObject({ code: "shut-down" });
});

it("has a keyring that an application can wrap by spreading it", async () => {
  await using swim = await startSwimThread({ name: "a", bind, keyring: Keyring.create([], key) });
  const wrapped = { ...swim.keyring };

  wrapped.add?.(new Uint8Array(16));

  expect(wrapped.primary).toEqual(key);
  expect(swim.keyring?.keys).toEqual([key, new Uint8Array(16)]);
});

it("fails calls instead of blocking when the worker thread has died", async () => {
  const code = `${threadCode};process.nextTick(() => { throw new Error("a bug"); });`;
  const thread = new MemberThread({ code, closedError: () => new Error("closed") });
  const waiting = thread.request("run", [], { bind });
  const startMs = performance.now();

  expect(() => thread.call("hasKeyring")).toThrow("closed");

  expect(performance.now() - startMs).toBeLessThan(25_000);
  await expect(waiting).rejects.toMatchObject({ message: "closed", cause: expect.any(Error) });
});
