/**
 * The query that asks catalogue consumers whether they have seen a member's drain.
 *
 * The request and the response are JSON. The request includes the member's name, because HashiCorp
 * Serf does not tell RPC clients who sent a query.
 */
import { type CatalogueView, drainReason, type DrainTarget, type ListState } from "@x/services";
import { covers } from "@x/services/internal";
import { parsedObject } from "../formats/json.ts";
import { CONFIRM_QUERY } from "../rpc/commands/service-queries.ts";

/** The maximum number of services in a response, which keeps it within the size limit. */
const NAME_LIMIT = 5;

/** The payload of the query. It identifies the drain that consumers are asked about. */
export interface ConfirmRequest extends DrainTarget {
  readonly member: string;
}

/** A consumer's view of the drain. The strings are untrusted, so escape them before display. */
export interface ConfirmResponse {
  /**
   * Whether the consumer has a usable service list. False while its list state is `unknown`. In
   * that state the consumer does not update its output files, even if it has seen the drain.
   */
  readonly hasList: boolean;
  readonly showsDrain: boolean;
  /** The drained services for which the consumer sees no usable instance. */
  readonly emptyServices: readonly string[];
}

/** The catalogue of the responding agent or gateway. */
export interface ConfirmingConsumer {
  readonly catalogue: CatalogueView;
  readonly state: ListState;
}

/** Encodes the query payload. */
export function encodeConfirmRequest({ member, service, id }: ConfirmRequest): Uint8Array {
  return Buffer.from(JSON.stringify({ member, service, id }));
}

/**
 * Builds the response to a drain confirmation query.
 *
 * @param read - returns the catalogue. It is called only for a valid confirmation query, because
 *   reading the catalogue makes the agent start fetching service documents.
 * @returns `undefined` for any other query, to which the caller must not respond.
 */
export function confirmResponse(
  query: { readonly name: string; readonly payload: Uint8Array },
  read: () => ConfirmingConsumer,
): Uint8Array | undefined {
  if (query.name !== CONFIRM_QUERY) return undefined;
  const { member, service, id } = parsedObject(Buffer.from(query.payload).toString());
  if (typeof member !== "string" || !isOptionalString(service) || !isOptionalString(id))
    return undefined;
  const { catalogue, state } = read();
  const request = { member, service, id };
  const response: ConfirmResponse = {
    hasList: state !== "unknown",
    showsDrain: showsDrain(catalogue, request),
    emptyServices: emptyServices(catalogue, request).slice(0, NAME_LIMIT),
  };
  return Buffer.from(JSON.stringify(response));
}

/**
 * Parses a consumer's response. Returns `undefined` for an unrelated payload, such as the output of
 * a catch-all query handler.
 */
export function parseConfirmResponse(payload: Uint8Array): ConfirmResponse | undefined {
  const { hasList, showsDrain, emptyServices } = parsedObject(Buffer.from(payload).toString());
  if (typeof hasList !== "boolean" || typeof showsDrain !== "boolean") return undefined;
  const names: readonly unknown[] = Array.isArray(emptyServices) ? emptyServices : [];
  return { hasList, showsDrain, emptyServices: names.filter((name) => typeof name === "string") };
}

/** Returns the services that the drain affects and that have no usable instance left. */
export function emptyServices(catalogue: CatalogueView, drain: ConfirmRequest): string[] {
  const names = catalogue
    .instancesOn(drain.member)
    .filter((instance) => covers(drain, instance))
    .flatMap(({ service }) => catalogue.service(service) ?? [])
    .flatMap(({ name, usableCount }) => (usableCount === 0 ? name : []));
  return [...new Set(names)];
}

/**
 * Whether the catalogue shows the drain. An instance that is absent from the catalogue does not
 * count as drained, because a delayed announcement from before the drain could still add it and
 * send it traffic.
 */
function showsDrain(catalogue: CatalogueView, { member, service, id }: ConfirmRequest): boolean {
  if (id === undefined)
    return drainReason(catalogue.member(member)?.tags ?? {}, service) !== undefined;
  const instance = catalogue.instancesOn(member).find((each) => each.id === id);
  return instance?.drainReason !== undefined;
}

function isOptionalString(value: unknown): value is string | undefined {
  return value === undefined || typeof value === "string";
}
