/** Tests the guarantees of `serf-drain@`, as `docs/reference/systemd-units.md` lists them. */
import { beforeEach, describe, expect, it } from "vitest";
import { step } from "./production-guide.ts";
import type { Container } from "./systemd/container.ts";
import { canBootHosts, edit, useHost } from "./units/packaged-host.ts";

const FILES = {
  "web.cjs": `require("node:http").createServer((request, response) => {
      response.writeHead(require("node:fs").existsSync("/srv/unhealthy") ? 500 : 200).end();
    }).listen(8080);
    process.on("SIGHUP", () => {}).on("SIGUSR2", () => process.exit(0));`,
  "web.service": `[Unit]
    StartLimitIntervalSec=0
    [Service]
    User=www-data
    ExecStartPre=/usr/bin/test ! -e /srv/unstartable
    ExecStart=/usr/local/bin/node /mnt/web.cjs
    ExecReload=/bin/sh -c 'kill -HUP $MAINPID; while [ -e /srv/reloading ]; do sleep 0.1; done'
    [Install]
    WantedBy=multi-user.target`,
  "services.json": JSON.stringify({
    services: [
      { name: "web", port: 8080, check: { http: "/health" } },
      { name: "api", id: "blue", port: 8080, check: { http: "/health" } },
    ],
  }),
  // Records the time in milliseconds, and the drain that the agent reports.
  "record.sh": "{ date +%s%3N; /usr/bin/serf info | grep serf.drain; } > /var/tmp/record",
};
const OWN_STOP = "ExecStop=+/bin/sh /mnt/record.sh";
const OWN_DRAIN = "serf.drain.web = systemd";
/** With this setting, a command that waits for a drain times out. */
const ENDLESS_WAIT = "DRAIN_WAIT=1h";
const IDLE = '[ -z "$(systemctl list-jobs --no-legend)" ]';

let host: Container;

/** Changes the settings of the unit. The waits are short unless `variables` sets them. */
async function configure(variables = ""): Promise<void> {
  await host.run(edit("serf-drain@web", `Environment=DRAIN_WAIT=0s CHECK_SECONDS=1 ${variables}`));
}

/** Returns the drain tags, one on each line. */
function drains(): Promise<string> {
  return host.run("info=$(serf info); echo \"$info\" | grep -o 'serf.drain.*' || true");
}

function untilState(state: string): Promise<void> {
  return host.eventually(`serf services web | grep -w ${state}`);
}

/** Waits until the unit is polling the health check of the application. */
function untilWaitingForHealth(): Promise<void> {
  return host.eventually("pgrep -f '^/usr/bin/serf drain .*-wait-healthy'");
}

function property(unit: string, name: string): Promise<string> {
  return host.run(`systemctl show --value --property=${name} ${unit}`);
}

/** Runs `stop`, and expects that the service was drained for `waitMs` before the `OWN_STOP`. */
async function expectDrainBeforeStop(stop: () => Promise<unknown>, waitMs = 0): Promise<void> {
  const startMs = Date.now();
  await stop();
  const [stopMs, drain] = (await host.run("cat /var/tmp/record")).split(/\n\s*/);
  expect(drain).toBe(OWN_DRAIN);
  expect(Number(stopMs) - startMs).toBeGreaterThanOrEqual(waitMs);
}

describe.skipIf(!canBootHosts)("serf-drain@", { timeout: 300_000 }, () => {
  useHost(FILES, (machine) => {
    host = machine;
    return host.run(`cp web.service /etc/systemd/system; systemctl enable --now web
      cp services.json /etc/serf; systemctl reload serf
      ${step("serf-drain@")}`);
  });

  beforeEach(async () => {
    await configure();
    // The restart of the agent resets flap damping, which would hold the service.
    await host.run(`rm -f /srv/* /var/tmp/record
      systemctl reset-failed; systemctl restart serf
      systemctl kill --signal=KILL serf-drain@web || true
      systemctl stop serf-drain@web
      ${edit("web", OWN_STOP)}
      systemctl start web
      for target in -service=web -id=blue; do serf drain -off $target; done`);
    await untilState("passing");
    await host.run("systemctl start serf-drain@web");
  }, 240_000);

  describe("before a stop", () => {
    it("drains for 10 s by default, despite the application's ExecStop and timeout", async () => {
      await host.run(`rm /etc/systemd/system/serf-drain@web.service.d/override.conf
        ${edit("web", `${OWN_STOP}\nTimeoutStopSec=5`)}`);

      await expectDrainBeforeStop(() => host.run("systemctl restart web"), 10_000);

      await host.run("systemctl start serf-drain@web");
      expect(await drains()).toBe("");
    });

    it("drains at shutdown before the agent stops, and ends the drain after the boot", async () => {
      await configure("DRAIN_WAIT=3s");

      await host.reboot();

      const journal = await host.run("journalctl -b -1 -u 'serf*' -u web -o cat");
      for (const unit of ["web", "serf"]) {
        expect(journal).toMatch(RegExp(`Waiting 3s[^]*Stopped serf-drain@[^]*Stopping ${unit}\\.`));
      }
      await untilState("passing");
    });

    it("runs as serf, and takes no program from the application's PATH or /usr/local", async () => {
      await host.run(`mkdir -p /opt/venv
        for path in /opt/venv/{serf,grep,xargs,sleep,systemctl} /usr/local/sbin/serf; do
          printf '#!/bin/sh\\n: > /dev/shm/ran\\n' > $path; chmod 755 $path
        done
        ${edit("web", "Environment=PATH=/opt/venv")}`);

      await host.run("systemctl stop web");

      expect(await drains()).toBe(OWN_DRAIN);
      await host.run("rm /usr/local/sbin/serf; [ ! -e /dev/shm/ran ]");
      await host.eventually("serf services web | grep 'draining.*by serf'");
    });

    it("drains while it is still waiting for the previous start", async () => {
      await host.run("touch /srv/unhealthy");
      await untilState("critical");
      await host.run("systemctl restart web; serf drain -off -service=web");
      await untilWaitingForHealth();

      await expectDrainBeforeStop(() => host.run("systemctl stop web"));
    });

    it("drains while it pauses between two retries", async () => {
      await configure('"TARGETS=-service=web -service=unknown" CHECK_SECONDS=0');
      expect(await host.succeeds("systemctl restart serf-drain@web")).toBe(false);

      await expectDrainBeforeStop(() => host.run("systemctl stop web"));
    });

    it("drains all targets at the same time", async () => {
      await configure(`"TARGETS=-service=web -id=blue" ${ENDLESS_WAIT}`);

      await host.run("systemctl --no-block restart web");

      await host.eventually("serf services web | grep draining; serf services api | grep draining");
      await host.run("systemctl kill --signal=KILL serf-drain@web");
      await host.eventually("serf services web | grep passing; serf services api | grep passing");
    });

    it.each(["-strict", "web", ""])("rejects TARGETS=%s, and drains nothing", async (targets) => {
      await configure(`TARGETS=${targets}`);

      expect(await host.succeeds("systemctl restart serf-drain@web")).toBe(false);
      await host.run("systemctl stop web");

      expect(await drains()).toBe("");
      await host.eventually(`journalctl -u serf-drain@web | grep "TARGETS must .* '${targets}'"`);
    });

    it("lets the application stop while the agent hangs", async () => {
      await configure(ENDLESS_WAIT);
      await host.run(`${edit("web", "")}; pid=$(systemctl show --value --property=MainPID serf)
        kill -STOP $pid; trap "kill -CONT $pid" EXIT; systemctl stop web`);

      expect(await property("web", "ActiveState")).toBe("inactive");
    });

    it("drains at every stop of the unit if it cannot use D-Bus", async () => {
      await host.run(`mv /run/dbus/system_bus_socket{,.away}
        trap 'mv /run/dbus/system_bus_socket{.away,}' EXIT; systemctl stop serf-drain@web`);

      expect(await drains()).toBe(OWN_DRAIN);
    });
  });

  describe("drains and delays nothing", () => {
    beforeEach(() => configure(ENDLESS_WAIT));

    it.each([
      ["a crash", "KILL"],
      ["a clean exit", "USR2"],
    ])("after %s, and still drains at the next stop", async (_, signal) => {
      await host.run(edit("web", `${OWN_STOP}\nRestart=always`));
      const pid = await property("web", "MainPID");

      await host.run(`kill -${signal} ${pid}`);

      await host.eventually(`pgrep -f '^/usr/local/bin/node' | grep -vx ${pid}; ${IDLE}`);
      expect(await drains()).toBe("");
      await configure();
      await expectDrainBeforeStop(() => host.run("systemctl stop web"));
    });

    it("at a restart of an application that has crashed", async () => {
      await host.run("systemctl kill --signal=KILL web");
      await host.eventually("systemctl is-failed web");

      await host.run("systemctl restart web");

      expect(await drains()).toBe("");
    });

    it.each([
      "systemctl reload web",
      "systemctl restart serf",
      "dpkg -i serf.deb",
      "systemctl stop serf-drain@web",
      "touch /srv/reloading; systemctl --no-block reload web; systemctl stop serf-drain@web",
    ])("at '%s'", async (command) => {
      const pid = await property("web", "MainPID");

      await host.run(`${command}; rm -f /srv/reloading`);

      await host.eventually(IDLE);
      expect(await drains()).toBe("");
      expect(await property("web", "MainPID")).toBe(pid);
    });
  });

  describe("after a start", () => {
    it("does not delay the start, and keeps the drain until the service is healthy", async () => {
      await configure("HEALTHY_WAIT=1h");
      await host.run("touch /srv/unhealthy");
      await untilState("critical");

      await host.run("systemctl restart web");

      await untilWaitingForHealth();
      expect(await drains()).toBe(OWN_DRAIN);
      await host.run("rm /srv/unhealthy; systemctl start serf-drain@web");
      expect(await host.run("serf services web")).toContain("passing");
    });

    it("fails and ends the drain if the service stays unhealthy, and keeps trying", async () => {
      await configure("HEALTHY_WAIT=1s");
      await host.run("touch /srv/unhealthy");
      await untilState("critical");

      await host.run("systemctl restart web");

      expect(await host.succeeds("systemctl start serf-drain@web")).toBe(false);
      expect(await drains()).toBe("");
      await host.run("rm /srv/unhealthy");
      await host.eventually("systemctl is-active serf-drain@web");
    });

    it("does not drain again between two retries if it cannot use D-Bus", async () => {
      await configure("HEALTHY_WAIT=1s DBUS_SYSTEM_BUS_ADDRESS=unix:path=/missing");
      await host.run("touch /srv/unhealthy");
      await untilState("critical");

      await host.run("systemctl restart web");

      expect(await host.succeeds("systemctl start serf-drain@web")).toBe(false);
      expect(await drains()).toBe("");
    });

    it("ends the drain if the application keeps crashing", async () => {
      await configure("HEALTHY_WAIT=1h");
      await host.run(edit("web", "ExecStart=\nExecStart=/bin/false\nRestart=always\nRestartSec=2"));

      await host.run("systemctl restart web");

      expect(await drains()).toBe(OWN_DRAIN);
      await untilState("critical");
    });

    it("fails if DRAIN_WAIT is invalid", async () => {
      await configure("DRAIN_WAIT=30");

      expect(await host.succeeds("systemctl restart serf-drain@web")).toBe(false);
    });

    it("does not retry if its script cannot run", async () => {
      await host.run(edit("serf-drain@web", "ExecStart=\nExecStart=/missing"));

      expect(await host.succeeds("systemctl restart serf-drain@web")).toBe(false);

      expect(await property("serf-drain@web", "ActiveState")).toBe("failed");
      expect(await property("serf-drain@web", "NRestarts")).toBe("0");
    });

    it("does not wait for health if HEALTHY_WAIT is empty", async () => {
      await configure("HEALTHY_WAIT=");
      await host.run("touch /srv/unhealthy");
      await untilState("critical");

      await host.run("systemctl restart web; systemctl start serf-drain@web");

      expect(await drains()).toBe("");
    });

    it("keeps the drain after a failed start, and never starts the application", async () => {
      await host.run("touch /srv/unstartable");

      expect(await host.succeeds("systemctl restart web")).toBe(false);

      await host.eventually(IDLE);
      await host.run("rm /srv/unstartable; systemctl restart serf");
      expect(await host.succeeds("systemctl start serf-drain@web")).toBe(false);
      expect(await property("web", "ActiveState")).toBe("failed");
      expect(await drains()).toBe(OWN_DRAIN);
    });

    it("ends the drain once the agent is back, if it was down at the start", async () => {
      await host.run("systemctl stop web; systemctl stop serf; systemctl start web");
      expect(await host.succeeds("systemctl start serf-drain@web")).toBe(false);
      await host.run("systemctl restart web");
      expect(await property("serf", "ActiveState")).toBe("inactive");

      await host.run("systemctl start serf");

      await untilState("passing");
    });
  });

  describe("with somebody else's drain", () => {
    it("neither waits, nor replaces or ends the drain", async () => {
      await configure(ENDLESS_WAIT);
      await host.run("serf drain -service=web -reason=disk -wait=0s");

      await host.run("systemctl restart web; systemctl start serf-drain@web");

      expect(await drains()).toBe("serf.drain.web = disk");
    });

    it("keeps a drain that replaces its own while it waits for health", async () => {
      await host.run("touch /srv/unhealthy");
      await untilState("critical");
      await host.run("systemctl restart web");
      await untilWaitingForHealth();

      await host.run(`serf drain -service=web -reason=disk -wait=0s
        rm /srv/unhealthy; systemctl start serf-drain@web`);

      expect(await drains()).toBe("serf.drain.web = disk");
    });
  });
});
