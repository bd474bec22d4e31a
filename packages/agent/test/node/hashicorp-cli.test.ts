/**
 * Runs HashiCorp Serf's CLI against our RPC server, with a scripted backend that reproduces a
 * recorded agent. The exit code and output must match the recording, except for the order of map
 * entries, which varies between runs of HashiCorp Serf.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { hashicorpSerf } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import { scriptAgent } from "../support/recorded-agent.ts";
import { conversations } from "../support/recorded-conversations.ts";
import { ScriptedBackend } from "../support/scripted-backend.ts";

const serf = hashicorpSerf() ?? "";

/**
 * Recordings that are skipped here because the command runs until it is interrupted.
 * `rpc-server.vectors.test.ts` replays their bytes instead.
 */
const endless = new Set(["cli-monitor"]);

const invocations = conversations.filter(
  ({ source, name }) => source === "cli" && !endless.has(name),
);

/**
 * Splits output into sorted words, so that the order of map entries does not affect comparisons.
 */
function withoutOrder(printed: string): string[] {
  return printed.split(/[\s,]+/).toSorted();
}

describe.skipIf(serf === "")("HashiCorp Serf's command line against our server", () => {
  it.each(invocations.map((conversation) => [conversation.name, conversation] as const))(
    "prints the recorded output for %s",
    async (name, conversation) => {
      const backend = new ScriptedBackend();
      scriptAgent(backend, conversation);
      const authKey = name.includes("auth") ? "s3cret-token" : "";
      await using server = await startRpcServer({ host: "127.0.0.1", port: 0, backend, authKey });
      const [command = "", ...rest] = conversation.input.args ?? [];
      const address = `-rpc-addr=127.0.0.1:${server.address.port}`;

      const child = spawn(serf, [command, address, ...rest]);
      const output = Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
      const [stdout, stderr, [exitCode]] = await output;

      expect(exitCode).toBe(conversation.exitCode);
      expect(withoutOrder(stdout)).toEqual(withoutOrder(conversation.stdout ?? ""));
      expect(withoutOrder(stderr)).toEqual(withoutOrder(conversation.stderr ?? ""));
    },
  );
});
