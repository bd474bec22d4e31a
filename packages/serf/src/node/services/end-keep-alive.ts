/** Makes an HTTP/1 response the last one on its connection. */
import type { ServerResponse } from "node:http";

/**
 * Sends `Connection: close` with the response, unless its headers have been sent.
 *
 * The header is set only when the headers are written. A proxy may still copy `Connection:
 * keep-alive` from its upstream, and an early `setHeader` would make Node's `writeHead` reject an
 * array of header pairs.
 */
export function endKeepAlive(response: ServerResponse): void {
  if (response.headersSent) return;
  const writeHead = response.writeHead.bind(response) as (...args: unknown[]) => ServerResponse;
  response.shouldKeepAlive = false;
  response.writeHead = (status: number, ...rest: unknown[]) => {
    if (status < 200 || response.headersSent) return writeHead(status, ...rest);
    if (!rest.some(isObject)) response.setHeader("Connection", "close");
    return writeHead(status, ...rest.map((each) => (isObject(each) ? withClose(each) : each)));
  };
}

/** Replaces the `Connection` header in an object, an array of pairs or a flat array. */
function withClose(headers: object): object {
  const close = ["Connection", "close"] as const;
  const isKept = (name: unknown): boolean => String(name).toLowerCase() !== "connection";
  if (!Array.isArray(headers))
    return Object.fromEntries([...Object.entries(headers).filter(([name]) => isKept(name)), close]);
  if (Array.isArray(headers[0])) return [...headers.filter(([name]) => isKept(name)), close];
  return [...headers.filter((_, index) => isKept(headers[index - (index % 2)])), ...close];
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
