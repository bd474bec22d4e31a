/**
 * Finds ports by name in the system's list of services (`ssh` is 22).
 *
 * Source: services(5).
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Fallbacks for systems without `/etc/services`, such as minimal containers. */
const WELL_KNOWN_PORTS: ReadonlyMap<string, number> = new Map([
  ["domain", 53],
  ["http", 80],
  ["https", 443],
  ["ssh", 22],
]);

/** Read only once, as in Go, so that a reload or the doctor does not block on the disk. */
let systemServices: string | undefined;

/**
 * Looks up the TCP port of a service name such as `http`.
 *
 * @param name - a service name or alias. Case is ignored.
 * @returns the TCP port, or `undefined` if the name is unknown.
 */
export function servicePort(name: string): number | undefined {
  const wanted = name.toLowerCase();
  return (
    findService((systemServices ??= readServices()) ?? "", wanted) ?? WELL_KNOWN_PORTS.get(wanted)
  );
}

/**
 * Finds a service's TCP port in text that has the format of `/etc/services`.
 *
 * @param services - the text. Each line has a name, `port/protocol` and aliases, and `#` starts a
 *   comment.
 * @param wanted - the service name or alias, in lower case.
 */
export function findService(services: string, wanted: string): number | undefined {
  for (const line of services.split(/\r?\n/)) {
    const [name, portText, ...aliases] = line.replace(/#.*/, "").trim().split(/\s+/);
    const port = /^(\d{1,5})\/tcp$/i.exec(portText ?? "")?.[1];
    if (name === undefined || port === undefined) continue;
    if ([name, ...aliases].some((word) => word.toLowerCase() === wanted)) return Number(port);
  }
  return undefined;
}

function readServices(): string | undefined {
  const windowsRoot = process.env["SystemRoot"];
  const path =
    process.platform === "win32" && windowsRoot !== undefined
      ? join(windowsRoot, "System32", "drivers", "etc", "services")
      : "/etc/services";
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}
