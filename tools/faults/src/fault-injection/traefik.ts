/** Traefik on the balancer, which asks the agent there through Consul's API. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { condaProgram } from "../../../interop/src/conda-programs.ts";
import { adapted } from "../../../interop/src/recipe-cluster.ts";
import type { Machine } from "./machine.ts";
import type { Target } from "./load-generator.ts";

/** Absent, its columns are left out. */
export const traefik: string | undefined = condaProgram("traefik");

/** As in the recipe. */
const PORT = 8000;
const API_PORT = 8001;
/** The service `web` is at `/`, and any other at `/NAME`. */
const RULE = 'Path(`/{{ if ne .Name "web" }}{{ .Name }}{{ end }}`)';

/** Where clients reach it. */
export function traefikOn({ host }: Machine): Target {
  return { host: host.address, port: PORT };
}

/** How many instances of `web` it uses; 0 while it does not answer. */
export async function serverCountInTraefik({ host }: Machine): Promise<number> {
  const url = `http://${host.address}:${API_PORT}/api/http/services/web@consulcatalog`;
  const text = await fetch(url).then(
    (answer) => answer.text(),
    () => "",
  );
  return text.match(/"url"/g)?.length ?? 0;
}

/**
 * Starts it with the recipe's settings. The recipe has the rule and the retry in the tags of a service.
 * Here they are in Traefik's files, so that the services are the same for every route.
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
