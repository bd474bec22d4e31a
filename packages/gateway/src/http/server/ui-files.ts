/** Serves the dashboard's static files, which are embedded in the application bundle. */
import { extname } from "node:path";
import { unshareBytes } from "@x/support";
import { bundledUi } from "./bundled-ui.ts";
import type { HttpResponse } from "../request-response.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".ico": "image/x-icon",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".map": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".woff2": "font/woff2",
};

/**
 * The dashboard's Content Security Policy. The page may run only its own scripts, and connect only
 * to this gateway.
 */
const uiPolicy: string = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "worker-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

/**
 * Builds the responses for the bundled dashboard, keyed by path under `/ui/`. No other files are
 * served. The bodies are buffers, so that slow clients share one copy.
 *
 * @returns `undefined` if there is no dashboard.
 */
export function bundledUiFiles(
  texts: Readonly<Record<string, string>> = bundledUi,
): ReadonlyMap<string, HttpResponse> | undefined {
  if (texts["index.html"] === undefined) return undefined;
  const files = new Map(
    Object.entries(texts).map(([path, text]) => [path, fileResponse(path, text)]),
  );
  return files.set("", fileResponse("index.html", texts["index.html"]));
}

function fileResponse(path: string, text: string): HttpResponse {
  const headers = {
    "content-type": TYPES[extname(path)] ?? "application/octet-stream",
    "content-security-policy": uiPolicy,
    "cache-control": "no-cache",
  };
  return { status: 200, headers, body: unshareBytes(Buffer.from(text)) };
}
