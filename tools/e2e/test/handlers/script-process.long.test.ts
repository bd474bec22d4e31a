/** Compares the process that a script gets from our agent, HashiCorp Serf and Consul. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { condaProgram, quietConsul } from "@x/test-support/conda-programs";
import { ConsulLab } from "@x/test-support/consul-api";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
const consul = condaProgram("consul");

/** Writes the report to the file `$1`. The subshell leaves the script's own descriptors untouched. */
const REPORTER = String.raw`
report=$(
  for fd in 0 1 2; do echo "fd $fd: $(readlink /proc/$$/fd/$fd | cut -d: -f1)"; done
  [ /proc/$$/fd/1 -ef /proc/$$/fd/2 ] && echo "merged output"
  echo "inherited: $(ls /proc/self/fd | grep -x '[0-9]' | xargs)"
  echo "parent: $(tr '\0' '\n' </proc/$PPID/cmdline | grep -x agent)"
  grep SigIgn /proc/self/status
  env | grep -vE '^SERF_SELF_(IP|PORT|RPC_ADDR)=' | cut -d= -f1 | sort
  echo "input: $(cat /dev/stdin)"
)
echo >/dev/stdout && echo >/dev/stderr
printf '%s\nwrite status: %s\n' "$report" $? >"$1.new"
mv "$1.new" "$1"
`;

let lab: ConsulLab;
beforeEach(() => {
  lab = new ConsulLab();
  writeFileSync(join(lab.folder, "reporter"), REPORTER);
});
afterEach(() => lab.close());

function reporterArgs(name: string): string[] {
  return ["sh", join(lab.folder, "reporter"), join(lab.folder, name)];
}

async function readReport(name: string): Promise<string[]> {
  const file = join(lab.folder, name);
  await until(`the script of ${name} has run`, () => existsSync(file));
  return readFileSync(file, "utf8").split("\n");
}

async function handlerReport(program: Program): Promise<string[]> {
  const flags = [`-event-handler=user=exec ${reporterArgs(program.name).join(" ")}`];
  const agent = await lab.agents.start(program, { node: "foo", flags });
  await agent.command(program, ["event", "-coalesce=false", "deploy", "v2"]);
  return readReport(program.name);
}

/** Writes a configuration with an `args` check, and returns the flag that loads it. */
function checkConfig(name: string, settings: object = {}): string {
  const file = join(lab.folder, `${name}.json`);
  const check = { args: reporterArgs(name), interval: "1s", timeout: "30s" };
  writeFileSync(file, JSON.stringify({ ...settings, service: { name: "web", check } }));
  return `-config-file=${file}`;
}

describe.runIf(process.platform === "linux")(
  "a script's descriptors, parent, environment and input",
  () => {
    it.skipIf(reference === undefined)("match HashiCorp Serf's for a handler", async () => {
      const [actual, expected] = await Promise.all([ours, reference as Program].map(handlerReport));

      expect(actual).toEqual(expected);
      expect(actual).toEqual(
        expect.arrayContaining(["fd 0: pipe", "input: v2", "write status: 0"]),
      );
    });

    it.skipIf(consul === undefined)("match Consul's for a health check", async () => {
      const settings = {
        ...quietConsul,
        bind_addr: "127.0.0.1",
        data_dir: join(lab.folder, "data"),
        enable_local_script_checks: true,
        ports: { http: await freePort(), dns: -1, serf_lan: await freePort() },
      };
      lab.run(consul as string, ["agent", checkConfig("consul", settings)]);
      await lab.agents.start(ours, { node: "foo", flags: [checkConfig("ours")] });

      const [actual, expected] = await Promise.all(["ours", "consul"].map(readReport));

      expect(actual).toEqual(expected);
      expect(actual).toEqual(
        expect.arrayContaining(["fd 2: pipe", "parent: agent", "write status: 0"]),
      );
    });
  },
);
