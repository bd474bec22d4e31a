/**
 * A single machine that boots systemd and has the Debian package, for the tests of its units.
 *
 * The requirements are those of `systemd.nightly.test.ts`. Set `SERF_DEB` to test an existing
 * package instead of building one.
 */
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach } from "vitest";
import { canRunPods, PodNetwork } from "../../../src/pod-network.ts";
import { programOnPath } from "@x/test-support/programs";
import { root } from "@x/test-support/recipe-cluster";
import { outputOf } from "@x/test-support/running-program";
import { Container } from "../systemd/container.ts";

export const canBootHosts: boolean =
  ["systemd-nspawn", "debootstrap"].every((name) => programOnPath(name)) && (await canRunPods());

/** Returns the path of the Debian package. */
export async function debianPackage(): Promise<string> {
  const build = [join(root, "tools/run/binary/debian.mjs")];
  const output = process.env["SERF_DEB"] ?? (await outputOf(process.execPath, build, 900_000));
  return output.trim().split("\n").at(-1) ?? "";
}

/**
 * Before the tests of a suite, boots a machine, installs the package, and starts the agent as a
 * secured cluster of one. Prints the machine's journal if a test fails.
 *
 * @param files - further files for the directory in which commands run, next to `serf.deb`.
 * @param onBoot - receives the machine.
 */
export function useHost(
  files: Readonly<Record<string, string>>,
  onBoot: (machine: Container) => Promise<unknown>,
): void {
  let network: PodNetwork | undefined;
  let machine: Container | undefined;

  beforeAll(async () => {
    network = await PodNetwork.start("IPv4");
    const shared = join(network.folder, "shared");
    mkdirSync(shared);
    copyFileSync(await debianPackage(), join(shared, "serf.deb"));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(shared, name), text);
    machine = await Container.create(network, "host", 1);
    await machine.boot();
    await machine.run(`dpkg -i serf.deb; systemctl disable --now haproxy
      serf init -new ${machine.address}; systemctl enable --now serf`);
    await onBoot(machine);
  }, 1_800_000);

  beforeEach(({ onTestFailed }) => {
    onTestFailed(async () => console.log(await machine?.run("journalctl -u 'serf*' -u web -n 60")));
  });

  afterAll(async () => {
    await machine?.powerOff();
    await network?.[Symbol.asyncDispose]();
  });
}

/** Returns a script that sets the overrides of a unit, as `systemctl edit` does. */
export function edit(unit: string, lines: string): string {
  return `install -D -m 644 /dev/stdin /etc/systemd/system/${unit}.service.d/override.conf <<'END'
[Service]
${lines}
END
systemctl daemon-reload`;
}
