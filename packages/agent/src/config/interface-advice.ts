/**
 * Suggests `-iface` to users who put a network interface, such as `eth0`, in `bind` or `advertise`.
 * Those settings expect an address.
 */
import { networkInterfaces } from "node:os";

/**
 * Matches common interface names, such as `eth0`. The machine's own list of interfaces is not
 * enough, because `serf validate` may run on a different machine from the agent.
 */
const INTERFACE_NAME = /^(?:eth|en[opsx]?|wlan|wlp|bond|br|tun|wg)\d\w*$/;
const USE_IFACE = "To use the address of a network interface, specify -iface=NAME";

/**
 * Suggests `-iface` if an invalid address looks like an attempt to select a network interface.
 *
 * @returns a sentence to append to the error message, or an empty string.
 */
export function interfaceAdvice(address: string): string {
  if (address.includes("{{")) return `. Address templates are not supported. ${USE_IFACE}`;
  if (/^\[?[\da-f.:]+\]?\/\d/i.test(address))
    return `. CIDR ranges are not supported. ${USE_IFACE}`;
  const name = address.replace(/:\d*$/, "");
  return INTERFACE_NAME.test(name) || isLocalInterface(name)
    ? `. To use the address of this network interface, specify -iface=${name}`
    : "";
}

function isLocalInterface(name: string): boolean {
  try {
    return Object.hasOwn(networkInterfaces(), name);
  } catch {
    // A sandbox may forbid listing interfaces. Go without the hint in that case, so that the user
    // still sees the error about the invalid address.
    return false;
  }
}
