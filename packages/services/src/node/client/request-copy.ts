/**
 * Copies the mutable parts of a request, so that a retry sends what the call was given even if the
 * caller has reused them. A copy has the same form as its original, because a custom `fetch` may
 * depend on that form, for example by spreading `init.headers`.
 */
import { types } from "node:util";

/** Returns request options that share no headers, bytes or form fields with `init`. */
export function copyRequest(init: RequestInit): RequestInit {
  const copy: Record<string, unknown> = { ...init };
  if (isObject(init.headers)) copy["headers"] = copyHeaders(init.headers);
  if (isObject(init.body)) copy["body"] = copyBody(init.body);
  return copy;
}

function copyHeaders(headers: object): object {
  if (Array.isArray(headers)) return headers.map(copyIfArray);
  if (Symbol.iterator in headers) return new Headers(headers as Headers);
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, copyIfArray(value)]),
  );
}

function copyBody(body: object): object {
  if (types.isArrayBuffer(body)) return body.slice(0);
  if (ArrayBuffer.isView(body))
    return Buffer.from(body.buffer.slice(body.byteOffset, body.byteOffset + body.byteLength));
  // `instanceof` would miss the `FormData` class of the undici package.
  const tag: unknown = Reflect.get(body, Symbol.toStringTag);
  if (tag === "URLSearchParams") return new URLSearchParams(body as URLSearchParams);
  // The `form-data` package uses the same tag for a stream, which cannot be copied.
  if (tag !== "FormData" || !(Symbol.iterator in body)) return body;
  const form = new (body.constructor as typeof FormData)();
  for (const [name, value] of body as FormData) form.append(name, value);
  return form;
}

function copyIfArray(value: unknown): unknown {
  return Array.isArray(value) ? value.slice() : value;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
