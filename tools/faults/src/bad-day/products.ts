/**
 * What keeps the list of servers: our agents, HashiCorp's with `serf check`, or Consul.
 *
 * Each checks a web server every second in two ways: as the service `web` with an HTTP GET and the product's
 * defaults, and as `quick` with a TCP connection whose first failure counts.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ourProgram, type Program } from "../../../interop/src/programs.ts";
import type { CommandLine, Machine } from "./machine.ts";

/** The machines of a site. */
export interface Machines {
  readonly webs: readonly Machine[];
  readonly balancer: Machine;
  /** Only Consul needs it. */
  readonly server: Machine;
}

/** How one product is started and operated. */
export interface Product {
  readonly title: string;
  /** The domain of its DNS server, which listens at the balancer's address. */
  readonly domain: string;
  /** Whether `serf render` can follow it. */
  readonly hasHaproxy: boolean;
  /** Starts the program with the title `agent`. */
  startAgent(machine: Machine): void;
  /** Starts what runs beside the agent, and goes on while that restarts. */
  startCompanions(machine: Machine): void;
  /** Succeeds when the agent takes commands. */
  readonly probe: CommandLine;
  /** Returns when requests have had `DRAIN_WAIT_S` to end. */
  readonly drain: CommandLine;
  readonly endDrain: CommandLine;
}

export const DNS_PORT = 8653;
const DRAIN_WAIT_S = 5;

/** A command of our program. */
export function serf(...words: readonly string[]): CommandLine {
  const ours = ourProgram();
  return [ours.executable, ...ours.words, ...words];
}

/** The first two web servers are the seeds, as in the recipes. */
export function serfProduct(program: Program, { webs, balancer }: Machines): Product {
  const isOurs = program.name === "ours";
  const services = (machine: Machine): readonly string[] => {
    if (!webs.includes(machine)) return [];
    const quick = { name: "quick", port: 80, check: { tcp: ":80", rise: 1, fall: 1 } };
    writeFileSync(join(machine.folder, "quick.json"), JSON.stringify({ services: [quick] }));
    return ["-service=web:80:/", "-config-file=quick.json"];
  };
  return {
    title: isOurs ? "ours" : "HashiCorp's",
    domain: "serf",
    hasHaproxy: true,
    startAgent(machine) {
      machine.start("agent", [
        program.executable,
        ...program.words,
        "agent",
        "-snapshot=serf.snapshot",
        "-rejoin",
        "-retry-interval=1s",
        ...webs.slice(0, 2).map(({ host }) => `-retry-join=${host.address}`),
        ...(isOurs ? services(machine) : []),
      ]);
    },
    startCompanions(machine) {
      if (machine === balancer) {
        machine.start("dns", serf("dns", `-dns-addr=${machine.host.address}:${DNS_PORT}`));
      } else if (!isOurs) machine.start("check", serf("check", ...services(machine)));
    },
    probe: serf("members"),
    drain: serf("drain", `-wait=${DRAIN_WAIT_S}s`),
    endDrain: serf("drain", "-off"),
  };
}

/** One server, and a client on every other machine. */
export function consulProduct(consul: string, { webs, balancer, server }: Machines): Product {
  const start = (machine: Machine, title: string, more: object): void => {
    const config = {
      data_dir: "consul",
      bind_addr: machine.host.address,
      disable_update_check: true,
      ...more,
    };
    writeFileSync(join(machine.folder, "consul.json"), JSON.stringify(config));
    machine.start(title, [consul, "agent", "-config-file=consul.json"]);
  };
  return {
    title: "Consul",
    domain: "consul",
    hasHaproxy: false,
    startAgent(machine) {
      const { address } = machine.host;
      const timing = { interval: "1s", timeout: "1s" };
      const services = [
        { name: "web", port: 80, check: { http: `http://${address}/`, ...timing } },
        { name: "quick", port: 80, check: { tcp: `${address}:80`, ...timing } },
      ];
      start(machine, "agent", {
        retry_join: [server.host.address],
        retry_interval: "1s",
        ...(webs.includes(machine)
          ? { services }
          : { addresses: { dns: address }, ports: { dns: DNS_PORT } }),
      });
    },
    startCompanions(machine) {
      if (machine === balancer) start(server, "server", { server: true, bootstrap: true });
    },
    probe: [consul, "members"],
    drain: ["sh", "-c", `"$0" maint -enable && sleep ${DRAIN_WAIT_S}`, consul],
    endDrain: [consul, "maint", "-disable"],
  };
}
