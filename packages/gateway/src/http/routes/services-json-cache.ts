/**
 * Serialises the response of `GET /v1/services`, which is megabytes long in a large cluster.
 *
 * Each service's JSON is cached until the service changes. Serialisation yields between chunks, so
 * that DNS queries and pings are not delayed.
 */
import { jsonText } from "@x/agent/formats";
import { type CatalogueService, serviceJson } from "@x/services";
import { instanceJson } from "@x/services/internal";
import { unshareBytes } from "@x/support";
import { TimeSlicer } from "../time-slicer.ts";

/** How many instances are serialised before yielding. One such chunk takes about a millisecond. */
const CHUNK_LENGTH = 50;

const serviceCache = new WeakMap<CatalogueService, Promise<Buffer>>();
const responseCache = new WeakMap<readonly CatalogueService[], Promise<Buffer>>();
const timeSlicer = new TimeSlicer();

/** Returns the response body. An unchanged list yields the same buffer, which clients share. */
export function serialiseServices(services: readonly CatalogueService[]): Promise<Buffer> {
  return responseCache.getOrInsertComputed(services, joinedText);
}

async function joinedText(services: readonly CatalogueService[]): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for (const service of services)
    pieces.push(await serviceCache.getOrInsertComputed(service, serialiseService));
  return unshareBytes(
    Buffer.concat([...withItems({ services: [] }, pieces, ""), Buffer.from("\n")]),
  );
}

async function serialiseService(service: CatalogueService): Promise<Buffer> {
  const { instances } = service;
  const serving = new Set(service.serving);
  const pieces: Buffer[] = [];
  for (let start = 0; start < instances.length; start += CHUNK_LENGTH) {
    await timeSlicer.take();
    const piece = instances
      .slice(start, start + CHUNK_LENGTH)
      .map((instance) => jsonText(instanceJson(instance, { isServing: serving.has(instance) })));
    pieces.push(indented(piece.join(",\n"), "        "));
  }
  const head = { ...serviceJson({ ...service, instances: [] }), total: instances.length };
  return unshareBytes(Buffer.concat(withItems(head, pieces, "    ")));
}

/** Serialises an object whose last field is an empty array, and splices `items` into that array. */
function withItems(object: object, items: readonly Buffer[], indent: string): readonly Buffer[] {
  const text = jsonText(object);
  if (items.length === 0) return [indented(text, indent)];
  const comma = Buffer.from(",\n");
  return [
    indented(text.replace(/\[\]\n\}$/, "["), indent),
    ...items.flatMap((item, index) => [index === 0 ? comma.subarray(1) : comma, item]),
    Buffer.from(`\n${indent}  ]\n${indent}}`),
  ];
}

function indented(text: string, indent: string): Buffer {
  return Buffer.from(indent + text.replaceAll("\n", `\n${indent}`));
}
