import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { fieldKeys } from "../../../../packages/agent/src/config/config-keys.ts";
import { runAgentProgram } from "../../src/agent-program.ts";
import { validateConfig } from "../../src/validate.ts";
import { FakeWorld } from "../support/fake-world.ts";

const LONG = "x".repeat(600);
const BY_KIND: Record<string, readonly unknown[]> = {
  boolean: [true, false],
  count: [-1, 0, 1, 70_000, 2 ** 40],
  duration: ["-1s", "0s", "1ns", "1500us", "1000000h"],
  seconds: [-1, 0, 2 ** 40],
  text: ["x", " ", ".", "a\nb", LONG],
  list: [[""], [" "], [LONG]],
};
/** Only addresses on this machine, which need no name server. */
const ADDRESSES = ["127.0.0.1:0", "127.0.0.1:", "127.0.0.1:70000", "[::1"];
const SOCKETS = ["unix:", "unix:.", "unix:agent.json", `unix:${"x".repeat(150)}`];
/** These depend on other machines or daemons, which `serf validate` does not contact. */
const EXTERNAL = /^(start_join|retry_join|discover|enable_syslog|mdns\..*)$/;
const USUAL = {
  node_name: "foo",
  bind: "127.0.0.1:0",
  rpc_addr: "127.0.0.1:0",
  http_addr: "127.0.0.1:0",
  dns_addr: "127.0.0.1:0",
};

it.each(fieldKeys.filter(({ key, kind }) => kind in BY_KIND && !EXTERNAL.test(key)))(
  "starts with every value of $key that validation accepts",
  async ({ key, kind }) => {
    const directory = mkdtempSync(join(tmpdir(), "startable-"));
    process.chdir(directory);
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const values = /_addr$|^bind$|^advertise$/.test(key) ? ADDRESSES : (BY_KIND[kind] ?? []);

    for (const value of [...values, ...(key === "rpc_addr" ? SOCKETS : [])]) {
      writeFileSync("agent.json", JSON.stringify({ ...USUAL, [key]: value }));
      if ((await validateConfig(["-config-file=agent.json"])).faults.length > 0) continue;
      const world = new FakeWorld();
      let hasEnded = false;
      const running = runAgentProgram(["-config-file=agent.json"], world).finally(
        () => (hasEnded = true),
      );
      await until(() => hasEnded || world.stdout.includes("Log data"));
      world.send("SIGTERM");
      await running;

      expect.soft(world.stdout, JSON.stringify(value)).toContain("Serf agent running!");
    }
  },
);
