/**
 * Tests which processes an upgrade of the Debian package restarts. Installing the same package again
 * stands in for an upgrade, because dpkg runs the same steps.
 */
import { beforeEach, describe, expect, it } from "vitest";
import type { Container } from "./systemd/container.ts";
import { canBootHosts, edit, useHost } from "./units/packaged-host.ts";

const FILES = {
  "names.liquid": "{% for member in members %}{{ member.name }}{% endfor %}",
  "render-names.env": `SERF_RPC_AUTH_FILE=/etc/serf/services-token
OPTIONS="'-template=/mnt/names.liquid:/srv/names:touch /srv/rendered'"`,
  // A unit that the operator has written.
  "serf-render.service":
    "[Service]\nExecStart=serf render -rpc-auth-file=/etc/serf/services-token -template=/mnt/names.liquid:/srv/own",
};
/** For each outdated service, needrestart runs the file of that name if it is executable. */
const NEEDRESTART = "/etc/needrestart/restart.d/serf.service";

let host: Container;

function mainPid(unit = "serf"): Promise<string> {
  return host.run(`systemctl is-active --quiet ${unit}; systemctl show --value -p MainPID ${unit}`);
}

describe.skipIf(!canBootHosts)("the Debian package", { timeout: 300_000 }, () => {
  useHost(FILES, (machine) => {
    host = machine;
    return host.run("groupadd certificates");
  });

  beforeEach(async () => {
    await host.run(`rm -f /etc/serf/test.*; ${edit("serf", "")}
      systemctl reset-failed; systemctl restart serf`);
  }, 120_000);

  describe.each([
    ["an upgrade", "dpkg -i serf.deb"],
    ["needrestart", NEEDRESTART],
  ])("in %s", (_, command) => {
    async function expectRestart(): Promise<void> {
      const pid = await mainPid();
      expect(await host.run(command)).not.toContain("not restarted");
      expect(await mainPid()).not.toBe(pid);
    }

    async function expectNoRestart(error: RegExp): Promise<void> {
      const pid = await mainPid();
      const output = await host.run(command);
      expect(output).toMatch(error);
      expect(output).toContain("The old agent keeps running");
      expect(await mainPid()).toBe(pid);
    }

    it("restarts the agent only while its configuration is valid", async () => {
      await expectRestart();

      await host.run(`echo '{"servces": []}' > /etc/serf/test.json`);

      await expectNoRestart(/servces/);
    });

    it("validates with the groups of the unit, and with no more rights", async () => {
      await host.run(`install -g certificates -m 640 /etc/serf/token /opt/token
        echo '{"rpc_auth_file": "/opt/token"}' > /etc/serf/test.json
        ${edit("serf", "SupplementaryGroups=certificates")}; systemctl restart serf`);
      await expectRestart();

      await host.run("chgrp root /opt/token");

      await expectNoRestart(/\/opt\/token/);
    });

    it("validates with the files that the unit's sandbox shows", async () => {
      await host.run(`echo 'service { name = "web", port = 80 }' | install -D -m 644 /dev/stdin /home/app/web.hcl
        ln -s /home/app/web.hcl /etc/serf/test.hcl
        ${edit("serf", "ProtectHome=read-only")}; systemctl restart serf`);
      await expectRestart();

      await host.run(`rm /etc/serf/test.hcl; ${edit("serf", "")}; systemctl restart serf
        ln -s /home/app/web.hcl /etc/serf/test.hcl`);

      await expectNoRestart(/test\.hcl/);
    });
  });

  it("restarts the render units in an upgrade, and stops its own at a removal", async () => {
    const units = ["serf-render@names", "serf-render"];
    await host.run(`cp render-names.env /etc/serf; cp serf-render.service /etc/systemd/system
      systemctl start ${units.join(" ")}`);
    await host.eventually("grep -x host /srv/names; grep -x host /srv/own; [ -e /srv/rendered ]");

    await host.run("dpkg -i serf.deb");

    for (const unit of units) {
      // If the process still ran the old binary, this link would end in "(deleted)".
      await host.eventually(`[ $(readlink /proc/${await mainPid(unit)}/exe) = /usr/bin/serf ]`);
    }

    await host.run("systemctl stop serf-render; dpkg --remove serf-ts");

    expect(await host.succeeds("pgrep -x serf")).toBe(false);
    expect(await host.succeeds(`[ -L ${NEEDRESTART} ]`)).toBe(false);

    await host.run("dpkg -i serf.deb");

    expect(await host.succeeds("systemctl is-active serf-render@names")).toBe(false);
  });

  it("starts enabled units after a reinstall, but no stopped unit in an upgrade", async () => {
    const units = ["serf-render@names", "serf-resolved"];
    const states = (): Promise<string> =>
      host.run(`systemctl is-active ${units.join(" ")} | xargs`).then((text) => text.trim());
    // The image has no systemd-resolved.
    await host.run(`cp render-names.env /etc/serf; ${edit("serf-resolved", "ExecStart=\nExecStart=true\nExecStop=")}
      systemctl enable ${units.join(" ")}`);

    await host.run("dpkg -i serf.deb");

    expect(await states()).toBe("inactive inactive");

    await host.run(`systemctl start ${units.join(" ")}; dpkg --remove serf-ts; dpkg -i serf.deb`);

    expect(await states()).toBe("active active");
  });

  it("leaves no link to one of its units after a purge", async () => {
    await host.run(`printf '[Service]\\nExecStart=true\\n' > /etc/systemd/system/web.service
      systemctl enable serf serf-drain@web serf-render@names serf-resolved`);

    await host.run("dpkg --purge serf-ts");

    expect(await host.run("find /etc/systemd/system -type l -name 'serf*'")).toBe("");
    await host.run("dpkg -i serf.deb");
  });
});
