/** The way into `consul/`. It loads that folder only when its server is started. */
import type { ServerOptions, ReloadableHttpServer } from "./http/server/http-server.ts";

/**
 * Starts a Consul-compatible API server.
 *
 * @throws as `startHttpServer`.
 */
export async function startConsulApi(
  options: ServerOptions & { readonly datacenter: string },
): Promise<ReloadableHttpServer> {
  const { serveConsulApi } = await import("./consul/consul-server.ts");
  return serveConsulApi(options, options.datacenter);
}

/**
 * Checks the name of a datacenter, which is also a label in DNS.
 *
 * @returns it in lower case; `dc1` for an empty text.
 * @throws {RangeError} with the text, if it is invalid.
 */
export function parseDatacenter(text: string): string {
  const name = text.trim().toLowerCase() || "dc1";
  if (/^[\w-]{1,63}$/.test(name)) return name;
  throw new RangeError(
    `${JSON.stringify(text)} is not a valid datacenter name: use up to 63 letters, digits, - and _`,
  );
}
