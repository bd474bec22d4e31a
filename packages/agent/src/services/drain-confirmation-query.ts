/**
 * The query that asks a reader whether it shows a member's drain.
 *
 * Question and answer are JSON. The question names its member, since a program beside HashiCorp's agent
 * does not learn who has sent a query.
 */
import {
  type CatalogueView,
  covers,
  drainReason,
  type DrainTarget,
  type ListState,
} from "@x/services/internal";
import { parsedObject } from "../formats/json.ts";
import { CONFIRM_QUERY } from "../rpc/commands/service-queries.ts";

/** An answer names at most so many services, so that it always fits. */
const NAME_LIMIT = 5;

/** The drain that a reader is asked about. */
export interface ConfirmRequest extends DrainTarget {
  readonly member: string;
}

/** What a reader shows. Its texts come from another member: escape them before you show them. */
export interface ConfirmResponse {
  /** Whether it has a list. Without one it leaves its files as they are, whatever it has heard. */
  readonly hasList: boolean;
  readonly showsDrain: boolean;
  /** The services of the drained instances that have no usable instance left there. */
  readonly emptyServices: readonly string[];
}

/** What answers the query: the list of an agent, or of a gateway beside it. */
export interface ConfirmingReader {
  readonly catalogue: CatalogueView;
  readonly state: ListState;
}

/** The payload of the query. */
export function encodeConfirmRequest({ member, service, id }: ConfirmRequest): Uint8Array {
  return Buffer.from(JSON.stringify({ member, service, id }));
}

/**
 * @param read - is called only for this query, since an agent fetches no documents before it is read.
 * @returns `undefined` for any other query. Do not answer then.
 */
export function confirmResponse(
  query: { readonly name: string; readonly payload: Uint8Array },
  read: () => ConfirmingReader,
): Uint8Array | undefined {
  if (query.name !== CONFIRM_QUERY) return undefined;
  const { member, service, id } = parsedObject(Buffer.from(query.payload).toString());
  if (typeof member !== "string" || !isOptionalString(service) || !isOptionalString(id))
    return undefined;
  const { catalogue, state } = read();
  const question = { member, service, id };
  const answer: ConfirmResponse = {
    hasList: state !== "unknown",
    showsDrain: showsDrain(catalogue, question),
    emptyServices: emptyServices(catalogue, question).slice(0, NAME_LIMIT),
  };
  return Buffer.from(JSON.stringify(answer));
}

/** @returns `undefined` for any other answer, such as that of a handler for all queries. */
export function parseConfirmResponse(payload: Uint8Array): ConfirmResponse | undefined {
  const { hasList, showsDrain, emptyServices } = parsedObject(Buffer.from(payload).toString());
  if (typeof hasList !== "boolean" || typeof showsDrain !== "boolean") return undefined;
  const names: readonly unknown[] = Array.isArray(emptyServices) ? emptyServices : [];
  return { hasList, showsDrain, emptyServices: names.filter((name) => typeof name === "string") };
}

/** The services of the instances that a drain covers, if they have no usable instance. */
export function emptyServices(catalogue: CatalogueView, drain: ConfirmRequest): string[] {
  const names = catalogue
    .instancesOn(drain.member)
    .filter((instance) => covers(drain, instance))
    .flatMap(({ service }) => catalogue.service(service) ?? [])
    .flatMap(({ name, usableCount }) => (usableCount === 0 ? name : []));
  return [...new Set(names)];
}

/** An instance that the reader does not list is no proof: it may still learn of it from an older announcement. */
function showsDrain(catalogue: CatalogueView, { member, service, id }: ConfirmRequest): boolean {
  if (id === undefined)
    return drainReason(catalogue.member(member)?.tags ?? {}, service) !== undefined;
  const instance = catalogue.instancesOn(member).find((each) => each.id === id);
  return instance?.drainReason !== undefined;
}

function isOptionalString(value: unknown): value is string | undefined {
  return value === undefined || typeof value === "string";
}
