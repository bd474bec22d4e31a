/**
 * Finds the addresses of interfaces that have no link, as at a boot before the switch is up.
 *
 * Node lists only interfaces that are up and have a carrier. The system's own command lists all.
 */
import type { InterfaceAddress } from "./private-address.ts";

const COMMAND_TIMEOUT_MS = 2_000;
/** A service may run without these folders in its path. */
const COMMAND_PATH = "/usr/sbin:/sbin:/usr/bin:/bin";

/** Every address of every interface, whatever its state. Empty if the system has no command that says. */
export function configuredAddresses(): InterfaceAddress[] {
  // Loaded only now: most starts find their address without it.
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  const run = (command: string, args: readonly string[]): string => {
    const env = { PATH: `${COMMAND_PATH}:${process.env["PATH"] ?? ""}`, LC_ALL: "C" };
    const { status, stdout } = spawnSync(command, args, {
      encoding: "utf8",
      env,
      timeout: COMMAND_TIMEOUT_MS,
    });
    return status === 0 ? stdout : "";
  };
  return process.platform === "linux"
    ? parseIpAddresses(run("ip", ["-o", "addr", "show"]))
    : parseIfconfigAddresses(run("ifconfig", ["-a"]));
}

/** @param output - of `ip -o addr show`, of iproute2 or BusyBox. */
export function parseIpAddresses(output: string): InterfaceAddress[] {
  const lines = output.matchAll(/^\d+:\s+(\S+)\s+inet6?\s+([\da-f.:]+)(?:\/(\d+))?/gm);
  return Array.from(lines, ([, interfaceName = "", address = "", bits]) => {
    return { interfaceName, address, prefixBits: Number(bits ?? fullBits(address)) };
  });
}

/** @param output - of `ifconfig -a` on macOS and BSD. */
export function parseIfconfigAddresses(output: string): InterfaceAddress[] {
  return output.split(/^(?=\S)/m).flatMap((block) => {
    const interfaceName = /^(\S+):/.exec(block)?.[1] ?? "";
    return Array.from(block.matchAll(/^\s+inet6? ([\da-f.:]+)/gm), ([, address = ""]) => {
      return { interfaceName, address, prefixBits: fullBits(address) };
    });
  });
}

function fullBits(address: string): number {
  return address.includes(":") ? 128 : 32;
}
