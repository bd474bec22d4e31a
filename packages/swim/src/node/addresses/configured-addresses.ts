/**
 * Lists interface addresses by running `ip` or `ifconfig`.
 *
 * Node's `networkInterfaces` omits interfaces that are down or have no carrier, for example when a
 * machine boots before its switch. The system commands include those interfaces.
 */
import type { InterfaceAddress } from "./private-address.ts";

const COMMAND_TIMEOUT_MS = 2_000;
/**
 * The directories that are searched first for `ip` and `ifconfig`. A system service may be started
 * without them on its PATH.
 */
const COMMAND_PATH = "/usr/sbin:/sbin:/usr/bin:/bin";

/** Returns the addresses of all interfaces, or an empty array if the command is unavailable. */
export function configuredAddresses(): InterfaceAddress[] {
  // Loaded lazily, because most members find an address without running a command.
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

/** Parses the output of `ip -o addr show` from iproute2 or BusyBox. */
export function parseIpAddresses(output: string): InterfaceAddress[] {
  const lines = output.matchAll(/^\d+:\s+(\S+)\s+inet6?\s+([\da-f.:]+)(?:\/(\d+))?/gm);
  return Array.from(lines, ([, interfaceName = "", address = "", bits]) => {
    return { interfaceName, address, prefixBits: Number(bits ?? fullBits(address)) };
  });
}

/** Parses the output of `ifconfig -a` on macOS and BSD. */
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
