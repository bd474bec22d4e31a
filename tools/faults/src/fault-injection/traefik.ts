/** Runs Traefik on the load balancer. Traefik discovers services through the local Consul API. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { condaProgram } from "@x/test-support/conda-programs";
import { adapted } from "@x/test-support/recipe-cluster";
import type { Machine } from "./machine.ts";
import type { Target } from "./load-generator.ts";

/** The path to Traefik. If Traefik is not installed, the results omit its columns. */
export const traefik: string | undefined = condaProgram("traefik");

/** Must match the port in the Traefik recipe. */
const PORT = 8000;
const API_PORT = 8001;
/** Routes `/` to the `web` service, and `/NAME` to any other service. */
const RULE = 'Path(`/{{ if ne .Name "web" }}{{ .Name }}{{ end }}`)';

/** Returns the address on which Traefik accepts client requests. */
export function traefikOn({ host }: Machine): Target {
  return { host: host.address, port: PORT };
}

/** Counts the `web` instances that Traefik routes to. Returns 0 if Traefik is unreachable. */
export async function serverCountInTraefik({ host }: Machine): Promise<number> {
  const url = `http://${host.address}:${API_PORT}/api/http/services/web@consulcatalog`;
  const text = await fetch(url).then(
    (response) => response.text(),
    () => "",
  );
  return text.match(/"url"/g)?.length ?? 0;
}

/**
 * Starts Traefik with the configuration from `examples/recipes/traefik`. The routing rule and retry
 * policy are set in Traefik's files instead of in service tags. The services therefore need no
 * Traefik tags, and one definition works for HAProxy, Traefik and DNS.
 */
export function startTraefik(balancer: Machine): void {
  const retry = { http: { middlewares: { again: { retry: { attempts: 3 } } } } };
  writeFileSync(join(balancer.folder, "retry.yml"), JSON.stringify(retry));
  const changes = {
    [`address: ":${PORT}"`]: `address: ":${PORT}"\n    http: { middlewares: [again@file] }`,
    "entryPoints:": `api: { insecure: true }\nentryPoints:\n  traefik: { address: ":${API_PORT}" }`,
    "providers:": "providers:\n  file: { filename: retry.yml }",
    "exposedByDefault: false": `defaultRule: '${RULE}'`,
  };
  adapted("traefik/traefik.yml", changes, join(balancer.folder, "traefik.yml"));
  balancer.start("traefik", [traefik ?? "traefik", "--configFile=traefik.yml"]);
}
