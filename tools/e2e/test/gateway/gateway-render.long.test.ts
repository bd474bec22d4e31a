/** End-to-end tests of `serf render`: debouncing, validation, signals and file replacement. */
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startSerf } from "@x/serf/node";
import { until } from "@x/test-support";
import { afterAll, beforeAll, expect, it } from "vitest";
import { AgentGroup, type AgentProcess, runCommand } from "@x/test-support/agent-process";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { RunningProgram } from "@x/test-support/running-program";
import { ourProgram } from "@x/test-support/programs";

const ours = ourProgram();
const group = new AgentGroup();
const directory = mkdtempSync(join(tmpdir(), "serf-render-"));
const source = join(directory, "web.liquid");
const target = join(directory, "web.conf");
const reloads = join(directory, "reloads");
let own: AgentProcess;

beforeAll(async () => {
  own = await group.start(ours, { node: "own", flags: ["-profile=local"] });
  writeFileSync(
    source,
    '{% for m in members %}{% if m.tags.role == "web" and m.status == "alive" %}server {{ m.name }};\n{% endif %}{% endfor %}',
  );
});
afterAll(async () => {
  await group.close();
  rmSync(directory, { recursive: true, force: true });
});

const text = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

it("reloads once when ten members fail at the same moment", async () => {
  const render = RunningProgram.serf(ours, [
    "render",
    `-template=${source}:${target}:wc -l <${target} >>${reloads}`,
    `-rpc-addr=${own.rpc}`,
  ]);
  await render.sees(/was written/);
  const members = await Promise.all(
    Array.from({ length: 14 }, async (_, index) => {
      const serf = await startSerf({
        name: `member-${index}`,
        bind: "127.0.0.1:0",
        profile: "local",
        tags: { role: index < 10 ? "web" : "db" },
      });
      // This profile allows a join only 1 s, which fourteen at once can exceed on a busy machine.
      await expect.poll(() => serf.join([own.bind])).toBeDefined();
      return serf;
    }),
  );
  await until("all ten are in the file", () => text(reloads).endsWith("10\n"));

  await Promise.all(members.slice(0, 10).map((serf) => serf.close()));
  // Use a long timeout. Most gossip now goes to dead members, so the agent may miss the message
  // that declares a member dead. The agent then has to wait for its own 21 s suspicion timeout.
  await until("none is left", () => text(reloads).endsWith("\n0\n"), 90_000);
  await Promise.all(members.map((serf) => serf.close()));

  expect(text(reloads)).toMatch(/\n10\n0\n$/);
  expect(await render.kill("SIGINT")).toBe(0);
});

it("keeps the old file if validation fails, and preserves the file mode on success", async () => {
  const source = join(directory, "count.liquid");
  writeFileSync(source, "{% if members.size == 0 %}nobody{% endif %}");
  writeFileSync(target, "old\n");
  chmodSync(target, 0o640);
  const render = (check: string): Promise<{ exitCode: number; stderr: string }> =>
    runCommand(ours, [
      "render",
      "-once",
      `-template=${source}:${target}`,
      `-check=${check}`,
      `-rpc-addr=${own.rpc}`,
    ]);

  const rejected = await render("echo broken >&2; test -s {}");
  expect([rejected.exitCode, text(target)]).toEqual([1, "old\n"]);
  expect(rejected.stderr).toContain("broken");

  expect((await render("test -f {}")).exitCode).toBe(0);
  expect([text(target), statSync(target).mode & 0o777]).toEqual(["", 0o640]);
});

it("reloads the template on SIGHUP, and kills a running command on SIGTERM", async () => {
  const [edited, pid] = [join(directory, "edited.liquid"), join(directory, "pid")];
  writeFileSync(edited, "one");
  const command = `grep -q one ${target} || { trap '' TERM; sleep 600 & echo $! >${pid}; wait; }`;
  const template = `-template=${edited}:${target}:${command}`;
  const render = RunningProgram.serf(ours, ["render", template, `-rpc-addr=${own.rpc}`]);
  await render.sees("Following");

  writeFileSync(edited, "two");
  render.signal("SIGHUP");
  await until("the command runs", () => text(pid).endsWith("\n"));
  const status = `/proc/${text(pid).trim()}/status`;

  expect([text(target), await render.kill("SIGTERM")]).toEqual(["two", 0]);
  // Ignore read errors, because the /proc file disappears as soon as the process is gone, even in
  // the middle of a read.
  const state = (): Promise<string> => readFile(status, "utf8").catch(() => "");
  await until("its child has ended", async () => !/State:\s+[RS]/.test(await state()));
});

it("lets a daemon started by the reload command keep writing output after render exits", async () => {
  const [go, survived] = [join(directory, "go"), join(directory, "survived")];
  const wait = `for _ in $(seq 900); do test -e ${go} && break; sleep 0.05; done`;
  const server = `(${wait}; for _ in 1 2 3; do echo line; sleep 0.05; done; echo >${survived}) &`;
  const template = `-template=${source}:${join(directory, "served")}:${server}`;

  const { exitCode } = await own.command(ours, ["render", "-once", template]);
  writeFileSync(go, "");

  expect(exitCode).toBe(0);
  await until("the server has printed", () => existsSync(survived));
});

it.skipIf(!canCreateNamespaces())(
  "validates and writes a file that is bind-mounted into a read-only directory",
  async () => {
    const network = await NetworkNamespace.open();
    try {
      const serf = [ours.executable, ...ours.words];
      const flags = ["-node=inside", "-bind=127.0.0.1", "-tag=role=web"];
      await network.start(...serf, "agent", ...flags).sees("Log data will now stream in");
      await network.shell(`cd ${directory}; mkdir etc; touch real etc/hosts
      mount --bind etc etc; mount -o remount,ro,bind etc; mount --bind real etc/hosts`);

      const template = `-template=${source}:${join(directory, "etc", "hosts")}`;
      await network.run(...serf, "render", "-once", template, "-check=test -s {}");

      expect(text(join(directory, "real"))).toBe("server inside;\n");
    } finally {
      await network.close();
    }
  },
);
