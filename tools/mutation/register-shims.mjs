/**
 * Module loader hook that redirects imports of `vitest` and `fast-check` to our shims. Each test
 * runner process preloads this file.
 */
import { register } from "node:module";

const shims = new Map([
  ["vitest", new URL("./src/vitest-shim.ts", import.meta.url).href],
  ["fast-check", new URL("./src/fast-check-shim.ts", import.meta.url).href],
]);

/** Node's `resolve` loader hook. */
export async function resolve(specifier, context, nextResolve) {
  const shim = shims.get(specifier);
  // Let a shim import the real module that it wraps.
  const useOriginal = shim === undefined || context.parentURL?.split("?")[0] === shim;
  return nextResolve(useOriginal ? specifier : shim, context);
}

// Register this file as the hooks module. Node then loads the file again on its hooks thread, where
// the `?hooks` query string prevents a second registration.
if (!new URL(import.meta.url).searchParams.has("hooks"))
  register("./register-shims.mjs?hooks", import.meta.url);
