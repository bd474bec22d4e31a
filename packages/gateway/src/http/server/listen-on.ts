/** Binds the listener of an HTTP server. */
import { once } from "node:events";
import type { Server } from "node:net";
import type { ListenAddress } from "../../listen-address.ts";

/**
 * Starts listening. The dual-stack wildcard `::` falls back to `0.0.0.0` on a system without IPv6,
 * so that one configuration works everywhere.
 *
 * @throws the system's error if it cannot listen at the address.
 */
export async function listenOn(listener: Server, { host, port }: ListenAddress): Promise<void> {
  try {
    await once(listener.listen(port, host), "listening");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (host !== "::" || (code !== "EAFNOSUPPORT" && code !== "EADDRNOTAVAIL")) throw error;
    await once(listener.listen(port, "0.0.0.0"), "listening");
  }
}
