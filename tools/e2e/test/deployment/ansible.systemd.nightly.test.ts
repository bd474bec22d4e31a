/**
 * Runs the playbook of the Ansible recipe over SSH, against two seeds and two web servers. Each test
 * continues from the state that the previous one leaves. The requirements are those of
 * `systemd.nightly.test.ts`.
 */
import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PodNetwork } from "../../src/pod-network.ts";
import { recipes } from "@x/test-support/recipe-cluster";
import { step } from "./production-guide.ts";
import { Container } from "./systemd/container.ts";
import { failuresUnderLoad } from "./systemd/failures-under-load.ts";
import { canBootHosts, debianPackage, edit } from "./units/packaged-host.ts";

const README = "examples/recipes/ansible/README.md";
const NUMBERS = { "lb-1": 1, "lb-2": 2, "web-1": 3, "web-2": 4 };
const RUN_TIMEOUT_MS = 420_000;

let network: PodNetwork;
let shared: string;
/** `lb2` is also the machine that runs Ansible. */
let lb1: Container, lb2: Container, web1: Container, web2: Container;
const machines = new Set<Container>();

async function addMachine(name: keyof typeof NUMBERS): Promise<Container> {
  const machine = await Container.create(network, name, NUMBERS[name]);
  machines.add(machine);
  await machine.boot();
  await machine.run(`[ -e key ] || ssh-keygen -q -t ed25519 -N '' -f key
    install -D -m 600 key.pub /root/.ssh/authorized_keys`);
  return machine;
}

/** Publishes a release whose application takes 3 s to start, and has no graceful shutdown. */
function release(version: string, status = 200): void {
  const source = `const server = require("node:http").createServer((request, response) => {
      setTimeout(() => response.writeHead(${status}).end("${version}"), request.url === "/health" ? 0 : 1000);
    });
    setTimeout(() => server.listen(8080), 3000);`;
  writeFileSync(join(shared, "release/web.cjs"), source, { mode: 0o644 });
}

/** Runs the recipe's command for the first or for a later run, at the highest useful verbosity. */
function play({ isFirst = false } = {}): Promise<string> {
  const command = step(isFirst ? "new_cluster=true" : "site.yml\n", README);
  return lb2.run(
    `export HOME=/root LANG=C.UTF-8 ANSIBLE_PRIVATE_KEY_FILE=/mnt/key ANSIBLE_VERBOSITY=3
    export ANSIBLE_HOST_KEY_CHECKING=false ANSIBLE_PIPELINING=true
    export ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3 ANSIBLE_SSH_ARGS='-o ControlMaster=auto -o ControlPersist=20s'
    set -o pipefail; { ${command} } </dev/null 2>&1 | cat > play.log || { grep -A 30 -E '^(fatal|failed|ERROR)' play.log; exit 1; }
    sed -n '/^PLAY RECAP/,$p' play.log`,
    RUN_TIMEOUT_MS,
  );
}

/** Returns the hosts for which a run's recap reports changes. */
function changedHosts(recap: string): string[] {
  return Array.from(recap.matchAll(/^(\S+) +: ok=\d+ +changed=[1-9]/gm), ([, host = ""]) => host);
}

function versions(): Promise<string[]> {
  return Promise.all([web1, web2].map((web) => web.run("curl -s localhost:8080/health")));
}

describe.skipIf(!canBootHosts)("the Ansible recipe", { timeout: 900_000 }, () => {
  beforeAll(async () => {
    network = await PodNetwork.start("IPv4");
    const hosts = Object.entries(NUMBERS).map(([name, number]) => [name, [number]] as const);
    network.publish({ "seeds.example.com": [1, 2], ...Object.fromEntries(hosts) });
    shared = join(network.folder, "shared");
    cpSync(join(recipes, "ansible"), shared, { recursive: true });
    copyFileSync(await debianPackage(), join(shared, "serf-ts.deb"));
    mkdirSync(join(shared, "release"));
    release("v1");
    lb1 = await addMachine("lb-1");
    lb2 = await addMachine("lb-2");
    web1 = await addMachine("web-1");
    web2 = await addMachine("web-2");
    for (const web of [web1, web2]) {
      await web.run(`systemctl disable --now haproxy
        printf '%s\\n' [Service] 'ExecStart=node /srv/web/web.cjs' [Install] WantedBy=multi-user.target \\
          > /etc/systemd/system/web.service`);
    }
  }, 1_800_000);

  afterAll(async () => {
    await Promise.all([...machines].map((machine) => machine.powerOff()));
    await network[Symbol.asyncDispose]();
  });

  it("creates no cluster unless it is told to", async () => {
    await expect(play()).rejects.toThrow("No seed has a cluster");

    expect(await lb1.run("ls /etc/serf")).toBe("agent.json");
  });

  it("sets up the cluster and the application, and logs no secret", async () => {
    expect(changedHosts(await play({ isFirst: true }))).toEqual(Object.keys(NUMBERS));

    await lb1.eventually("serf doctor | grep 'No problems found among 4 members'");
    expect(await versions()).toEqual(["v1", "v1"]);
    const header = '"Authorization: Bearer $(cat /etc/serf/read-token)"';
    const metrics = await lb1.run(`curl -fsS ${web1.address}:8373/metrics -H ${header}`);
    expect(metrics).toMatch(/^serf_agent_up 1$/m);
    await lb1.run("systemctl start serf-resolved; resolvectl query web.service.serf");
    const [key] = JSON.parse(await lb1.run("cat /var/lib/serf/keyring")) as [string];
    for (const machine of machines)
      expect(await machine.run(`journalctl | cat - play.log | grep -cF '${key}' || true`)).toBe(
        "0",
      );
  });

  it("reports no change and restarts nothing when it runs again, even after a key rotation", async () => {
    const state = "systemctl show --property=InvocationID serf web serf-drain@web";
    const states = () => Promise.all([...machines].map((machine) => machine.run(state)));
    const before = await states();
    await lb1.run(step("keys -rotate"));

    const recap = await play();

    expect(recap.match(/changed=0 /g)).toHaveLength(4);
    expect(await states()).toEqual(before);
  });

  it("sets up the rebuilt first seed with the rotated key", async () => {
    machines.delete(lb1);
    await lb1.destroy();
    lb1 = await addMachine("lb-1");

    expect(changedHosts(await play())).toEqual(["lb-1"]);

    await lb1.eventually("serf doctor | grep 'No problems found among 4 members'");
  });

  it("deploys a release without a failed request", async () => {
    await lb1.run(step("balancer.json"));
    await lb1.eventually("curl -f localhost:8080/health");
    release("v2");

    const failures = await failuresUnderLoad(network, [lb1], async () => {
      expect(changedHosts(await play())).toEqual(["web-1", "web-2"]);
    });

    expect(failures).toEqual([]);
    expect(await versions()).toEqual(["v2", "v2"]);
  });

  it("stops at the first server if a release is broken, also when it is repeated", async () => {
    await web1.run(edit("serf-drain@web", "Environment=HEALTHY_WAIT=10s"));
    release("broken", 500);

    await expect(play()).rejects.toThrow("fatal: [web-1]");
    await expect(play()).rejects.toThrow("fatal: [web-1]");

    expect(await versions()).toEqual(["broken", "v2"]);
    release("v3");
    await play();
    expect(await versions()).toEqual(["v3", "v3"]);
  });

  it("shows why serf init has refused a machine", async () => {
    await web2.run("echo another-read-token-of-this-machine > /etc/serf/read-token");

    await expect(play()).rejects.toThrow("this machine has another read token");
  });
});
