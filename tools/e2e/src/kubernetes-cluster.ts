/**
 * Runs agents in simulated pods, with the flags and files that `packaging/kubernetes/serf.yaml`
 * gives its container.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { Pod, PodNetwork, PodProcess } from "./pod-network.ts";
import { ourProgram } from "@x/test-support/programs";

interface Probe {
  readonly httpGet: { readonly path: string };
}

interface Container {
  readonly args: readonly string[];
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
}

/** The fields of a Kubernetes manifest that this file reads. */
interface Manifest {
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: {
    readonly template?: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

/** The parameters of a pod to start. */
export interface MemberPlan {
  readonly name: string;
  /** The last number of the pod's IP address. */
  readonly number: number;
  readonly role: "balancer" | "web";
  /** The pod's Kubernetes namespace. Default `prod`. */
  readonly namespace?: string;
}

/** A pod and its agent. */
export interface PodMember extends MemberPlan {
  readonly pod: Pod;
  readonly agent: PodProcess;
}

const TOKEN = "c2VjcmV0LXRva2Vu";
const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const TEMPLATE =
  '{% for m in members %}{% if m.tags.role == "web" and m.status == "alive" %}{{ m.name }} {% endif %}{% endfor %}';

/**
 * A cluster of agents in simulated pods, all with the same gossip key. Load balancer pods also run
 * `serf render`.
 */
export class KubernetesCluster {
  readonly #network: PodNetwork;
  readonly #container: Container;
  readonly #members = new Set<PodMember>();

  constructor(network: PodNetwork) {
    this.#network = network;
    const text = readFileSync(
      new URL("../../../packaging/kubernetes/serf.yaml", import.meta.url),
      "utf8",
    );
    const manifests = parseAllDocuments(text).map((document) => document.toJS() as Manifest);
    const [container] = manifests.flatMap(({ spec }) => spec?.template?.spec.containers ?? []);
    if (container === undefined) throw new Error("the manifests have no container");
    this.#container = container;
    const config = manifests.flatMap(({ data = {} }) => Object.entries(data));
    for (const directory of ["config", "secret"]) mkdirSync(this.#path(directory));
    for (const [name, content] of config) writeFileSync(this.#path(`config/${name}`), content);
    writeFileSync(this.#path("secret/keyring"), JSON.stringify([KEY]), { mode: 0o440 });
    writeFileSync(this.#path("secret/token"), TOKEN, { mode: 0o440 });
    writeFileSync(this.#path("servers.liquid"), TEMPLATE);
    writeFileSync(this.#path("rendered"), "");
  }

  /**
   * Every version of the web server list that `serf render` has written so far, on any load
   * balancer. Each version is a string of member names separated by spaces.
   */
  get renderedLists(): readonly string[] {
    return readFileSync(this.#path("rendered"), "utf8")
      .split("\n")
      .slice(0, -1)
      .map((list) => list.trim());
  }

  /** The end of the log of each running agent. */
  get logs(): string {
    return [...this.#members]
      .map(({ name, agent }) => `--- ${name}\n${agent.output().slice(-3_000)}`)
      .join("\n");
  }

  /**
   * Starts an agent in a new pod. As in Kubernetes, the pod's address appears in DNS only after the
   * agent has been launched.
   */
  async add(plan: MemberPlan): Promise<PodMember> {
    return this.#run(plan, await this.#network.addPod(plan.number));
  }

  /** Kills a pod's processes and starts them again in the same pod. */
  async restart(member: PodMember): Promise<PodMember> {
    await member.pod.stop("SIGKILL");
    this.#members.delete(member);
    return this.#run(member, member.pod);
  }

  async remove(member: PodMember, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await member.pod.stop(signal);
    await this.#network.removePod(member.pod);
    this.#members.delete(member);
    this.#publish();
  }

  /**
   * Checks that every given member passes its liveness and readiness probes, and lists exactly the
   * given members as alive, with the correct addresses.
   */
  async agree(members: readonly PodMember[]): Promise<boolean> {
    const { livenessProbe, readinessProbe } = this.#container;
    const wanted = members
      .map(({ name, number }) => `${name} ${this.#host(number)}:7946`)
      .toSorted()
      .join();
    const curl = "curl --silent --fail --globoff --noproxy '*' --max-time 1";
    for (const { number } of members) {
      const url = `http://${this.#host(number)}:8373`;
      const probes = [livenessProbe, readinessProbe].map(
        ({ httpGet }) => `${curl} ${url}${httpGet.path} >&2`,
      );
      const list = `${curl} -H 'Authorization: Bearer ${TOKEN}' '${url}/v1/members?status=alive'`;
      const json = await this.#network.switch.shell(
        `${[...probes, list].join(" && ")} || echo '{"members":[]}'`,
      );
      const seen = (JSON.parse(json) as { members: { name: string; addr: string }[] }).members;
      if (
        seen
          .map(({ name, addr }) => `${name} ${addr}`)
          .toSorted()
          .join() !== wanted
      )
        return false;
    }
    return true;
  }

  #run(plan: MemberPlan, pod: Pod): PodMember {
    const { name, namespace = "prod", number, role } = plan;
    const args = this.#container.args.map((arg) =>
      arg
        .replace("$(POD_NAME)", name)
        .replace("$(POD_NAMESPACE)", namespace)
        .replace("$(POD_IP)", this.#network.address(number))
        .replace("/etc/serf", this.#network.folder),
    );
    const member = {
      ...plan,
      pod,
      agent: pod.start(ourProgram(), [...args, `-tag=role=${role}`]),
    };
    if (role === "balancer") {
      const [template, list, rendered] = ["servers.liquid", "servers", "rendered"].map((file) =>
        this.#path(file),
      );
      const rule = `-template=${template}:${list}:echo "$(cat ${list})" >>${rendered}`;
      pod.start(ourProgram(), ["render", rule], { SERF_RPC_AUTH: TOKEN });
    }
    this.#members.add(member);
    this.#publish();
    return member;
  }

  #publish(): void {
    const names: Record<string, number[]> = {};
    for (const { namespace = "prod", number } of this.#members) {
      (names[`serf.${namespace}.svc.cluster.local`] ??= []).push(number);
    }
    this.#network.publish(names);
  }

  #host(number: number): string {
    const address = this.#network.address(number);
    return address.includes(":") ? `[${address}]` : address;
  }

  #path(name: string): string {
    return join(this.#network.folder, name);
  }
}
