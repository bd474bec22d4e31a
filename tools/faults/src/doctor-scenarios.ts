/** Fault scenarios for testing `serf doctor`. `run-doctor-scenario.ts` runs them. */
import { until } from "@x/test-support";
import {
  CLUSTER_KEY,
  CLUSTER_LABEL,
  type DoctorTestbed,
  type Machine,
  WAIT_TIMEOUT_MS,
} from "./doctor-testbed.ts";

interface DoctorScenario {
  /** Starts the cluster and injects the fault, usually on the machine named `sick`. */
  readonly cause: (lab: DoctorTestbed) => Promise<void>;
  /** Performs any manual step that is needed before the suggested fix can run. */
  readonly repair?: (lab: DoctorTestbed) => Promise<void>;
}

const OTHER_KEY = Buffer.alloc(32, 2).toString("base64");

/** Returns an nftables expression that matches packets sent by the machine. */
function from({ address }: Machine): string {
  return `${address.includes(":") ? "ip6" : "ip"} saddr ${address}`;
}

/** Builds a scenario that starts a healthy cluster and then injects the fault. */
function afterStart(fault: (lab: DoctorTestbed) => Promise<unknown>): DoctorScenario {
  return {
    async cause(lab) {
      await lab.start();
      await fault(lab);
    },
  };
}

/**
 * Builds a scenario in which the machine `sick` cannot join, because its encryption key or label
 * differs from the cluster's.
 */
function outsider(clusterFlag: string, ownFlag: (lab: DoctorTestbed) => string): DoctorScenario {
  return {
    async cause(lab) {
      await lab.start([lab.seed, lab.other], clusterFlag);
      await lab.sick.start(ownFlag(lab));
      await lab.sick.prints("Join failed");
    },
  };
}

/** Creates an MTU black hole: the switch silently drops larger packets addressed to `sick`. */
async function setSwitchMtu({ sick }: DoctorTestbed, bytes: number): Promise<void> {
  await sick.shell(`nsenter --net=/proc/${process.pid}/ns/net ip link set port3 mtu ${bytes}`);
}

function smallMtu(bytes: number): DoctorScenario {
  return afterStart((lab) => setSwitchMtu(lab, bytes));
}

/**
 * Builds a scenario in which the machine `sick` has a service whose health check passes while the
 * file `up` exists. `fault` is a shell command that makes the service unusable.
 */
function withService(fault: string): DoctorScenario {
  return {
    async cause(lab) {
      const check = { script: `test -e ${lab.file("up", "")} || exit 2`, fall: 1, timeout: "9s" };
      const services = [{ name: "web", port: 80, check }];
      lab.sick.flags.push(`-config-file=${lab.file("web.json", { services })}`);
      await lab.start();
      await lab.sick.shell(`cd ${lab.folder} && ${fault}`);
      for (const machine of [lab.seed, lab.sick]) {
        await until(
          "no instance is usable",
          async () => (await machine.tryShell("serf services")).output.includes("0/1"),
          WAIT_TIMEOUT_MS,
        );
      }
    },
    repair: (lab) => Promise.resolve(void lab.file("up", "")),
  };
}

/**
 * Builds a scenario that breaks the `state` directory, where the machine `sick` stores its tags
 * file. `fault` and `repair` are shell commands.
 */
function withState(fault: string, repair = "true"): DoctorScenario {
  return {
    async cause(lab) {
      const { folder, sick } = lab;
      await sick.shell(`mkdir ${folder}/state && mount -t tmpfs -o size=64k none ${folder}/state`);
      // Drop CAP_DAC_OVERRIDE so that file permissions also apply to root.
      sick.prefix = ["setpriv", "--bounding-set=-dac_override"];
      sick.flags.push(`-tags-file=${folder}/state/tags`);
      await lab.start();
      await sick.shell(`cd ${folder} && ${fault}`);
    },
    repair: async ({ folder, sick }) => void (await sick.shell(`cd ${folder} && ${repair}`)),
  };
}

/** All scenarios, keyed by name. */
export const doctorScenarios: Readonly<Record<string, DoctorScenario>> = {
  healthy: afterStart(() => Promise.resolve()),
  "no UDP in": afterStart(({ sick }) => sick.drop("input", "meta l4proto udp")),
  "no UDP out": afterStart(({ sick }) => sick.drop("output", "meta l4proto udp")),
  "no UDP in, in another table": afterStart(({ sick }) =>
    sick.drop("input", "udp dport 7946", "firewall"),
  ),
  "no UDP from the seed": afterStart(({ seed, sick }) =>
    sick.drop("input", `${from(seed)} meta l4proto udp`),
  ),
  "nothing from the seed": afterStart(({ seed, sick }) => sick.drop("input", from(seed))),
  "nothing to or from the seed": {
    ...afterStart(({ seed, sick }) =>
      Promise.all([sick.drop("input", from(seed)), seed.drop("input", from(sick))]),
    ),
    repair: async ({ seed }) => void (await seed.shell("nft flush ruleset")),
  },
  "no TCP in": afterStart(({ sick }) => sick.drop("input", "tcp dport 7946")),
  "MTU 1100": smallMtu(1_100),
  "MTU 1280": smallMtu(1_280),
  "MTU 1400": smallMtu(1_400),
  "MTU 900": smallMtu(900),
  "MTU 1100, repaired": { ...smallMtu(1_100), repair: (lab) => setSwitchMtu(lab, 1_500) },
  "own MTU 1100": afterStart(({ sick }) => sick.shell("ip link set eth0 mtu 1100")),
  "large packets dropped": afterStart(({ sick }) =>
    sick.drop("input", "meta l4proto udp meta length > 1200"),
  ),
  "large packets dropped, and no TCP in": {
    ...afterStart(async ({ sick }) => {
      await sick.drop("input", "meta l4proto udp meta length > 1200");
      await sick.drop("input", "tcp dport 7946");
    }),
    repair: async ({ sick }) =>
      void (await sick.shell("nft insert rule inet filter input meta l4proto udp accept")),
  },
  "wrong key": outsider(`-encrypt=${CLUSTER_KEY}`, () => `-encrypt=${OTHER_KEY}`),
  "no key": outsider(`-encrypt=${CLUSTER_KEY}`, () => "-profile=lan"),
  "wrong keyring": outsider(
    `-encrypt=${CLUSTER_KEY}`,
    (lab) => `-keyring-file=${lab.file("keyring", [OTHER_KEY])}`,
  ),
  "needless key": {
    ...outsider("-profile=lan", () => `-encrypt=${OTHER_KEY}`),
    repair: ({ sick }) => Promise.resolve(void sick.flags.pop()),
  },
  "wrong label": outsider(`-label=${CLUSTER_LABEL}`, () => "-label=staging"),
  "back with a wrong key": {
    async cause(lab) {
      await lab.start(lab.machines, `-encrypt=${CLUSTER_KEY}`);
      await lab.sick.start(`-encrypt=${OTHER_KEY}`);
      await lab.sick.prints("Join failed");
    },
  },
  "seed refuses": {
    async cause({ sick }) {
      await sick.start("-retry-interval=1h");
      await sick.prints("Join failed");
    },
    repair: ({ seed }) => seed.start(),
  },
  "seed's file missing": {
    async cause({ folder, seed, sick }) {
      sick.flags = [`-bind=${sick.endpoint}`, `-retry-join=file:${folder}/seeds`];
      await Promise.all([seed.start(), sick.start("-retry-interval=1h")]);
      await sick.prints("Join failed");
    },
  },
  "nobody discovered": {
    async cause({ seed, sick }) {
      sick.flags = [`-bind=${sick.endpoint}`, "-discover=production", "-iface=eth0"];
      await Promise.all([seed.start(), sick.start()]);
    },
  },
  "seed restarted": {
    async cause(lab) {
      const { other, seed, sick } = lab;
      // Make our agents stop contacting the seed after their first join. Otherwise they would
      // rejoin the restarted seed by themselves, leaving no problem to diagnose.
      const once = `-config-file=${lab.file("once.json", { retry_join_once: true })}`;
      for (const machine of [other, sick])
        if (lab.setup.theirs?.includes(machine.role) !== true) machine.flags.push(once);
      await lab.start();
      await seed.kill("SIGINT");
      await sick.sees(1, "left");
      await seed.start();
    },
  },
  "wrong address": {
    async cause(lab) {
      const { seed, sick } = lab;
      await lab.start([seed, lab.other], "-log-level=debug");
      await lab.idle.drop("input", "meta l4proto { tcp, udp }");
      await sick.start(`-advertise=${lab.idle.endpoint}`);
      await until(
        "it keeps connecting",
        () => seed.output.split(new RegExp(`connection from=\\[?${sick.address}`)).length > 4,
        WAIT_TIMEOUT_MS,
      );
    },
  },
  "IPv4 announced to IPv6": {
    async cause(lab) {
      const { other, seed, sick } = lab;
      for (const machine of lab.machines) {
        machine.address = machine.address.replace("10.77.0.", "fd77::");
        await machine.shell(`ip address add ${machine.address}/64 dev eth0 nodad`);
        machine.flags = ["-retry-interval=1s", `-retry-join=${seed.endpoint}`];
      }
      await seed.shell("ip -4 address flush dev eth0");
      other.flags.push(`-advertise=${other.endpoint}`);
      await lab.start([seed, other]);
      await sick.start();
      await seed.prints(`EventMemberJoin: ${sick.name}`);
    },
  },
  "loopback address": {
    async cause(lab) {
      await lab.start([lab.seed, lab.other]);
      await lab.sick.start("-advertise=127.0.0.1:7946");
      await lab.seed.prints(`EventMemberJoin: ${lab.sick.name}`);
    },
  },
  "vanished address": afterStart(async ({ sick }) => {
    const [old, bits] = [sick.address, sick.address.includes(":") ? "64 nodad" : "24"];
    sick.address = old.replace(/3$/, "33");
    await sick.shell(
      `ip address flush dev eth0 && ip address add dev eth0 ${sick.address}/${bits}`,
    );
  }),
  "agent killed": afterStart(async ({ seed, sick }) => {
    await sick.kill();
    await seed.sees(1, "failed");
  }),
  "link down": afterStart(async ({ seed, sick }) => {
    await sick.kill();
    await sick.shell("ip link set eth0 down");
    await seed.sees(1, "failed");
  }),
  "cut off": {
    ...afterStart(async ({ sick }) => {
      await sick.drop("input", "meta l4proto { tcp, udp }");
      await sick.drop("output", "meta l4proto { tcp, udp }");
    }),
    repair: async ({ sick }) => void (await sick.shell("nft flush ruleset")),
  },
  paused: afterStart(async ({ sick }) => sick.signal("SIGSTOP")),
  "failed while the seed was down": {
    async cause(lab) {
      const { other, seed, sick } = lab;
      seed.flags.push(`-snapshot=${lab.folder}/snapshot`);
      await lab.start();
      await seed.kill("SIGTERM");
      await sick.kill();
      await other.sees(2, "failed");
      await seed.start();
      await seed.sees(2);
    },
  },
  "same name": {
    async cause(lab) {
      await lab.start([lab.seed, lab.other]);
      await lab.sick.start(
        `-node=${lab.other.name}`,
        `-config-file=${lab.file("a.json", { disable_name_resolution: true })}`,
      );
      await lab.seed.prints("Conflicting address");
    },
  },
  "folder gone in its own mounts": {
    async cause(lab) {
      const { folder, sick } = lab;
      const mounts = `mount -t tmpfs none ${folder} && mkdir ${folder}/state && exec "$@"`;
      sick.prefix = ["unshare", "--mount", "sh", "-c", mounts, "sh"];
      sick.flags.push(`-tags-file=${folder}/state/tags`);
      // Create the same directory outside the agent's mount namespace. Only the agent's copy is
      // removed below, so the directory still appears to exist to other processes.
      await sick.shell(`mkdir ${folder}/state`);
      await lab.start();
      await sick.shell(
        `rm -r /proc/$(ss -Hltnp 'sport = :7946' | grep -o 'pid=[0-9]*' | cut -c5-)/root${folder}/state`,
      );
    },
  },
  "folder not writable": withState("chmod 555 state"),
  "disk read-only": withState("mount -o remount,ro state", "mount -o remount,rw state"),
  "disk full": withState("! cat /dev/zero > state/big", "rm state/big"),
  "folder in place of a file": withState(
    "mkdir state/tags",
    "rmdir state/tags && echo {} > state/tags",
  ),
  "service down": withService("rm up"),
  "service drained": withService("serf drain -service=web -wait=0s"),
  "few open files": {
    async cause(lab) {
      lab.sick.prefix = ["prlimit", "--nofile=128:8192"];
      await lab.start();
      // Lower the limit on open files again, because Node raises it at startup.
      await lab.sick.shell(
        "prlimit --nofile=128:8192 --pid $(ss -Hltnp 'sport = :7946' | grep -o 'pid=[0-9]*' | cut -c5-)",
      );
    },
  },
};
