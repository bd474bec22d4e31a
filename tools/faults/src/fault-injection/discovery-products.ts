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
import { traefik } from "./traefik.ts";

/** The machines of a site. */
export interface Machines {
  readonly webs: readonly Machine[];
  readonly balancer: Machine;
  /** Consul's server, or a second balancer. */
  readonly server: Machine;
}

/** A service with an HTTP check every second, in the words that all products read. */
export interface CheckedService {
  readonly name: string;
  readonly url: string;
  /** Only ours and `serf check` know this. */
  readonly failsOpen?: boolean;
}

/** How one product is started and operated. */
export interface Product {
  readonly title: string;
  /** The domain of its DNS server, which listens at the balancer's address. */
  readonly domain: string;
  /** Whether `serf render` can follow it. */
  readonly hasHaproxy: boolean;
  /** Whether Traefik follows the agent of the balancer. */
  readonly hasTraefik: boolean;
  /** Starts the program with the title `agent`. */
  startAgent(machine: Machine): void;
  /** Starts what runs beside the agent, and goes on while that restarts. */
  startCompanions(machine: Machine): void;
  /** Puts these services in the place of `web`, or brings that back, and reloads. */
  declare(web: Machine, services?: readonly CheckedService[]): void;
  /** Whether the fifth machine is its server. Otherwise that one is free. */
  readonly hasServer: boolean;
  /** Whether `serf register` and its kin work. */
  readonly canRegister: boolean;
  /** Succeeds when the agent takes commands. */
  readonly probe: CommandLine;
  /** Returns when requests have had `DRAIN_WAIT_S` to end. */
  readonly drain: CommandLine;
  readonly endDrain: CommandLine;
}

export const DNS_PORT = 8653;
export const DRAIN_WAIT_S = 5;

function usualServices({ host }: Machine): readonly CheckedService[] {
  return [{ name: "web", url: `http://${host.address}/health` }];
}

function writeJson(machine: Machine, file: string, value: unknown): void {
  writeFileSync(join(machine.folder, file), JSON.stringify(value));
}

/** A command of our program. */
export function serf(...words: readonly string[]): CommandLine {
  const ours = ourProgram();
  return [ours.executable, ...ours.words, ...words];
}

/** The first two web servers are the seeds, as in the recipes. */
export function serfProduct(
  program: Program,
  { webs, balancer }: Machines,
  config: object = {},
): Product {
  const isOurs = program.name === "ours";
  const write = (web: Machine, services = usualServices(web)): void => {
    const quick = { name: "quick", port: 80, check: { tcp: ":80", rise: 1, fall: 1 } };
    const checked = services.map(({ name, url, failsOpen }) => {
      return { name, port: 80, check: { http: url }, fail_open: failsOpen };
    });
    writeJson(web, "services.json", { services: [...checked, quick] });
  };
  const services = (machine: Machine): readonly string[] =>
    webs.includes(machine) ? ["-config-file=services.json"] : [];
  for (const web of webs) write(web);
  return {
    title: isOurs ? "This project" : "HashiCorp Serf",
    domain: "serf",
    hasHaproxy: true,
    hasTraefik: isOurs && traefik !== undefined,
    startAgent(machine) {
      writeJson(machine, "agent.json", config);
      machine.start("agent", [
        program.executable,
        ...program.words,
        "agent",
        "-config-file=agent.json",
        "-snapshot=serf.snapshot",
        "-rejoin",
        "-retry-interval=1s",
        ...webs.slice(0, 2).map(({ host }) => `-retry-join=${host.address}`),
        ...(isOurs ? services(machine) : []),
        ...(isOurs && machine === balancer ? ["-consul-addr=127.0.0.1:8500"] : []),
      ]);
    },
    startCompanions(machine) {
      if (machine === balancer) {
        machine.start("dns", serf("dns", `-dns-addr=${machine.host.address}:${DNS_PORT}`));
      } else if (!isOurs) machine.start("check", serf("check", ...services(machine)));
    },
    declare(web, declared) {
      write(web, declared);
      web.signal(isOurs ? "agent" : "check", "SIGHUP");
    },
    hasServer: false,
    canRegister: isOurs,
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
    writeJson(machine, "consul.json", config);
    const services = webs.includes(machine) ? ["-config-file=services.json"] : [];
    machine.start(title, [consul, "agent", "-config-file=consul.json", ...services]);
  };
  const write = (web: Machine, services = usualServices(web)): void => {
    const timing = { interval: "1s", timeout: "1s" };
    const quick = { name: "quick", port: 80, check: { tcp: `${web.host.address}:80`, ...timing } };
    const checked = services.map(({ name, url }) => {
      return { name, port: 80, check: { http: url, ...timing } };
    });
    writeJson(web, "services.json", { services: [...checked, quick] });
  };
  for (const web of webs) write(web);
  return {
    title: "Consul",
    domain: "consul",
    hasHaproxy: false,
    hasTraefik: traefik !== undefined,
    startAgent(machine) {
      const dns = { addresses: { dns: machine.host.address }, ports: { dns: DNS_PORT } };
      start(machine, "agent", {
        retry_join: [server.host.address],
        retry_interval: "1s",
        ...(machine === balancer && dns),
      });
    },
    startCompanions(machine) {
      if (machine === balancer) start(server, "server", { server: true, bootstrap: true });
    },
    declare(web, declared) {
      write(web, declared);
      web.signal("agent", "SIGHUP");
    },
    hasServer: true,
    canRegister: false,
    probe: [consul, "members"],
    drain: ["sh", "-c", `"$0" maint -enable && sleep ${DRAIN_WAIT_S}`, consul],
    endDrain: [consul, "maint", "-disable"],
  };
}
