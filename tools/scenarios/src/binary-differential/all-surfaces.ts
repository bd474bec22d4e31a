/** The registry of surfaces that the differential test of the binaries covers. */
import { dnsSurface } from "./dns-surface.ts";
import { datagramSurface, streamSurface } from "./gossip-surfaces.ts";
import { consulSurface, httpSurface } from "./http-surfaces.ts";
import { rpcSurface } from "./rpc-surface.ts";
import type { Surface } from "./surface.ts";

export const allSurfaces: Readonly<Record<string, () => Surface>> = {
  gossip: () => datagramSurface(false),
  "encrypted gossip": () => datagramSurface(true),
  "push/pull": () => streamSurface(false),
  "encrypted push/pull": () => streamSurface(true),
  RPC: rpcSurface,
  DNS: dnsSurface,
  HTTP: httpSurface,
  "Consul API": consulSurface,
};
