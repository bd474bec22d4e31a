/**
 * Protects against cross-site request forgery (CSRF) and DNS rebinding.
 *
 * Any web page can make a browser send requests to local addresses. A DNS rebinding request is
 * indistinguishable from a non-browser request, so the `Host` check applies to all clients.
 *
 * Source: https://www.w3.org/TR/fetch-metadata/; RFC 6454 for `Origin`.
 */
import { isIP } from "node:net";
import { splitAddress } from "@x/swim/address/internal";
import { headerValue, type RequestHeaders } from "./request-response.ts";
import { HttpProblem } from "./problem-details.ts";

/** A host and port. The port is an empty string if it was not specified. */
interface Site {
  readonly name: string;
  readonly port: string;
}

/** Validates the `Host`, `Origin`, `Referer` and `Sec-Fetch-Site` headers. */
export class OriginPolicy {
  readonly #names: ReadonlySet<string>;

  /** @param names - the public names of the gateway. A scheme, port or path in them is ignored. */
  constructor(names: readonly string[]) {
    this.#names = new Set(names.map((name) => siteOf(name.trim()).name));
  }

  /**
   * Validates the host. A missing `Host` header is allowed, because load balancers omit it.
   *
   * @param extraNames - matches additional names that this listener allows.
   * @throws {HttpProblem} 403 if the name is not allowed.
   */
  checkHost(host: string, extraNames?: RegExp): void {
    const { name } = siteOf(host);
    if (host === "" || this.#isAllowedHost(name) || extraNames?.test(name) === true) return;
    const text = `The host name ${JSON.stringify(name)} is not allowed. Use the gateway's IP address, or add the name to http_names (-http-name).`;
    throw new HttpProblem(403, text);
  }

  /** @throws {HttpProblem} 403 for a cross-site request. */
  checkOrigin(headers: RequestHeaders): void {
    const relation = headerValue(headers, "sec-fetch-site")?.toLowerCase();
    // Fall back to `Referer`, because browsers send `Sec-Fetch-Site` only to HTTPS and loopback
    // URLs, and omit `Origin` for images.
    const referer = relation === undefined ? headerValue(headers, "referer") : undefined;
    const page = headerValue(headers, "origin") ?? referer;
    if (relation !== undefined && relation !== "same-origin" && relation !== "none") {
      const text = "Cross-site requests are not allowed. Open the dashboard at /ui/.";
      throw new HttpProblem(403, text);
    }
    if (page === undefined) return;
    const site = siteOf(page);
    if (relation === "same-origin" && this.#isAllowedHost(site.name)) return;
    if (this.#isAllowedOrigin(site, siteOf(headerValue(headers, "host") ?? ""))) return;
    const text = `Requests from the origin ${JSON.stringify(page)} are not allowed. If that is a proxy in front of this gateway, add its name to http_names (-http-name).`;
    throw new HttpProblem(403, text);
  }

  #isAllowedHost(name: string): boolean {
    return name === "localhost" || this.#names.has(name) || isIP(name) !== 0;
  }

  /**
   * Checks whether the requesting page is on the same host and port as the request. A page on one
   * of the configured names can also be allowed, because a proxy may rewrite `Host` or drop its
   * port.
   */
  #isAllowedOrigin(page: Site, host: Site): boolean {
    if (page.name === "") return false;
    if (page.name !== host.name) return this.#names.has(page.name);
    return page.port === host.port || (host.port === "" && this.#names.has(page.name));
  }
}

/** Whether a browser is loading a whole page, as after a click on a link. */
export function isNavigation(method: string, headers: RequestHeaders): boolean {
  const destination = headerValue(headers, "sec-fetch-dest") ?? "document";
  return method === "GET" && destination === "document" && headers["origin"] === undefined;
}

/**
 * Parses a URL or `NAME:PORT`. The name is returned in lower case, without IPv6 brackets or a
 * trailing dot.
 */
function siteOf(text: string): Site {
  const [, authority = ""] = /^(?:https?:\/\/)?([^/?#]*)/.exec(text.toLowerCase()) ?? [];
  const { host, port = "" } = splitAddress(authority);
  // Keep a non-numeric port in the name, so that the name cannot match an allowed host.
  return /^\d*$/.test(port)
    ? { name: host.replace(/\.$/, ""), port }
    : { name: authority, port: "" };
}
