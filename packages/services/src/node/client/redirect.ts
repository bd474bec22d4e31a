/** The rules by which `fetch` follows a redirect, for following one manually. */

const REDIRECT_STATUSES = new Set([301, 302, 303, 307, 308]);
const BODY_HEADERS = [
  "content-encoding",
  "content-language",
  "content-length",
  "content-location",
  "content-type",
];
const ORIGIN_HEADERS = ["authorization", "cookie", "host", "proxy-authorization"];

/** Returns the `Location` of a redirect, or `undefined` for any other response. */
export function redirectLocation({ status, headers }: Response): string | undefined {
  const location = REDIRECT_STATUSES.has(status) ? headers.get("location") : null;
  // `fetch` decodes header values as Latin-1, but the `Location` header is encoded in UTF-8.
  return location === null ? undefined : Buffer.from(location, "latin1").toString();
}

/**
 * Builds the options for the request that follows a redirect. Source: Fetch Standard,
 * "HTTP-redirect fetch".
 */
export function redirectInit(
  init: RequestInit,
  status: number,
  isSameOrigin: boolean,
): RequestInit {
  const method = methodOf(init);
  const becomesGet =
    status === 303 ? method !== "GET" && method !== "HEAD" : status <= 302 && method === "POST";
  const headers = new Headers(init.headers);
  if (!isSameOrigin) for (const name of ORIGIN_HEADERS) headers.delete(name);
  if (!becomesGet) return { ...init, headers };
  for (const name of BODY_HEADERS) headers.delete(name);
  return { ...init, headers, method: "GET", body: null };
}

/** Returns the method of a request in upper case. */
export function methodOf({ method = "GET" }: RequestInit): string {
  return method.toUpperCase();
}

/** Whether a request asks for redirects to be followed. */
export function followsRedirects({ redirect }: RequestInit): boolean {
  return (redirect ?? "follow") === "follow";
}
