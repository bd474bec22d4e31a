/**
 * Keeps foreign web pages out.
 *
 * Any page can make its visitor's browser send requests to addresses on the visitor's machine, with
 * a host name of its own (DNS rebinding) or with ours. Such a request cannot be told from that of a
 * program, so the check of `Host` applies to all clients.
 *
 * Source: https://www.w3.org/TR/fetch-metadata/; RFC 6454 for `Origin`.
 */
import { isIP } from "node:net";
import { splitAddress } from "@x/swim/address/internal";
import { headerValue, type RequestHeaders } from "./request-response.ts";
import { HttpProblem } from "./problem-details.ts";

/** A host name or IP address, and its port; empty if it has none. */
interface Site {
  readonly name: string;
  readonly port: string;
}

/** Checks the headers that say where a request was sent to, and which page has caused it. */
export class OriginPolicy {
  readonly #names: ReadonlySet<string>;

  /** @param names - the public names of the gateway. A scheme, port or path in them is ignored. */
  constructor(names: readonly string[]) {
    this.#names = new Set(names.map((name) => siteOf(name.trim()).name));
  }

  /**
   * @param further - names that are ours on this port.
   * @throws {HttpProblem} 403 for a name that is not ours. Load balancers send no `Host` at all.
   */
  checkHost(host: string, further?: RegExp): void {
    const { name } = siteOf(host);
    if (host === "" || this.#isAllowedHost(name) || further?.test(name) === true) return;
    const text = `The host name ${JSON.stringify(name)} is not allowed. Use the gateway's IP address, or add the name to http_names (-http-name).`;
    throw new HttpProblem(403, text);
  }

  /** @throws {HttpProblem} 403 if the page of another site has caused the request. */
  checkOrigin(headers: RequestHeaders): void {
    const relation = headerValue(headers, "sec-fetch-site")?.toLowerCase();
    // Browsers send `Sec-Fetch-Site` only to HTTPS and loopback, and no `Origin` for an image.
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

  /** A proxy replaces `Host` by our own address, or drops its port. Then only the name is known. */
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

/** Reads a URL or `NAME:PORT`. The name is in lower case, without brackets or a last dot. */
function siteOf(text: string): Site {
  const [, authority = ""] = /^(?:https?:\/\/)?([^/?#]*)/.exec(text.toLowerCase()) ?? [];
  const { host, port = "" } = splitAddress(authority);
  // What has no number as its port stays whole, so that it is not taken for an allowed name.
  return /^\d*$/.test(port)
    ? { name: host.replace(/\.$/, ""), port }
    : { name: authority, port: "" };
}
