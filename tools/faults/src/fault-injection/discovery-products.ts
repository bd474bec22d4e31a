/**
 * Adapters for the service discovery products under comparison: our agent, HashiCorp Serf with
 * `serf check`, and Consul.
 *
 * Each web server is registered as three services, all checked every second. `web` has an HTTP check
 * with the product's default thresholds and timeout. `quick` has a TCP check and `strict` an HTTP
 * check. Both turn critical on the first failure, and time out after 1 s.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ourProgram, type Program } from "@x/test-support/programs";
import type { CommandLine, Machine } from "./machine.ts";
import { traefik } from "./traefik.ts";

/** The machines of the load-balanced website that the benchmark injects faults into. */
export interface Machines {
  readonly webs: readonly Machine[];
  readonly balancer: Machine;
  /**
   * A spare machine. It runs Consul's server, or a second load balancer in scenarios that need one.
   */
  readonly server: Machine;
}

/** A product-independent definition of a service with an HTTP check that runs every second. */
export interface CheckedService {
  readonly name: string;
  readonly url: string;
  /**
   * Sets the service's `fail_open` setting, which lets critical instances serve when no instance is
   * usable. Ignored for Consul.
   */
  readonly failsOpen?: boolean;
}

/** Starts and operates one service discovery product. */
export interface Product {
  readonly title: string;
  /** The domain of the product's DNS server, which runs on the load balancer. */
  readonly domain: string;
  /** Whether the site runs HAProxy, which requires a product that works with `serf render`. */
  readonly hasHaproxy: boolean;
  /**
   * Whether the site runs Traefik, which discovers its backends through the agent on the load
   * balancer.
   */
  readonly hasTraefik: boolean;
  /**
   * Starts the product's agent on the machine. Other `Machine` methods refer to this process as
   * `agent`.
   */
  startAgent(machine: Machine): void;
  /**
   * Starts the other processes that the product needs for this machine, such as `serf dns` or
   * Consul's server. They keep running when the agent restarts.
   */
  startCompanions(machine: Machine): void;
  /**
   * Replaces a web server's `web` service definition with `services`, and reloads the
   * configuration. Omit `services` to restore the default definition.
   */
  declare(web: Machine, services?: readonly CheckedService[]): void;
  /** Whether the product needs a dedicated server, which runs on `Machines.server`. */
  readonly hasServer: boolean;
  /** Whether the product supports `serf register` and related commands. */
  readonly canRegister: boolean;
  /** A command that succeeds once the agent accepts requests. */
  readonly probe: CommandLine;
  /**
   * A command that drains the machine, and then waits `DRAIN_WAIT_S` seconds for requests in flight
   * to finish.
   */
  readonly drain: CommandLine;
  readonly endDrain: CommandLine;
}

export const DNS_PORT = 8653;
export const DRAIN_WAIT_S = 5;

function defaultServices({ host }: Machine): readonly CheckedService[] {
  return [{ name: "web", url: `http://${host.address}/health` }];
}

function writeJson(machine: Machine, file: string, value: unknown): void {
  writeFileSync(join(machine.folder, file), JSON.stringify(value));
}

/** Builds a command line for our CLI. */
export function serf(...args: readonly string[]): CommandLine {
  const ours = ourProgram();
  return [ours.executable, ...ours.words, ...args];
}

/**
 * Creates the adapter for our agent or for HashiCorp Serf, depending on `program`. The first two
 * web servers are the cluster's seeds, as in `examples/recipes`.
 */
export function serfProduct(program: Program, { webs, balancer }: Machines): Product {
  const isOurs = program.name === "ours";
  const write = (web: Machine, services = defaultServices(web)): void => {
    const quick = { name: "quick", port: 80, check: { tcp: ":80", rise: 1, fall: 1 } };
    const strict = { name: "strict", port: 80, check: { http: "/", rise: 1, fall: 1 } };
    const checked = services.map(({ name, url, failsOpen }) => {
      return { name, port: 80, check: { http: url }, fail_open: failsOpen };
    });
    writeJson(web, "services.json", { services: [...checked, quick, strict] });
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
      machine.start("agent", [
        program.executable,
        ...program.words,
        "agent",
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

/**
 * Creates the adapter for Consul, with one Consul server and a client agent on every other machine.
 */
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
  const write = (web: Machine, services = defaultServices(web)): void => {
    const timing = { interval: "1s", timeout: "1s" };
    const quick = { name: "quick", port: 80, check: { tcp: `${web.host.address}:80`, ...timing } };
    const strict = {
      name: "strict",
      port: 80,
      check: { http: `http://${web.host.address}/`, ...timing },
    };
    const checked = services.map(({ name, url }) => {
      return { name, port: 80, check: { http: url, interval: timing.interval } };
    });
    writeJson(web, "services.json", { services: [...checked, quick, strict] });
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
