/** The defaults and limits of an instance's fields: the same where it is declared and where it is read. */
import { addressBytes, nameByteLength } from "@x/swim/wire/internal";
import type { InstanceFields } from "./instance.ts";
import { exhaustiveFields } from "./exhaustive-fields.ts";

/** How many instances a member may have. */
export const INSTANCE_LIMIT = 256;
/** How long the texts of all instances of a member may be together, in bytes. */
export const FIELD_BYTES_LIMIT = 65_536;

const ID_BYTES_LIMIT = 128;
const NUMBER_LIMIT = 65_535;
const NAME = /^(?=.{1,63}$)[\w-]+(?:\.[\w-]+)*$/;
/** A last label of digits is a mistyped IPv4 address. Source: RFC 1123 §2.1. */
const HOST_NAME = /^(?=.{1,253}$)(?:[\w-]{1,63}\.)*(?!\d+\.?$)[\w-]{1,63}\.?$/;

/** The fields of an instance, of which all but the name of the service have a default. */
export type InstanceFieldsInput = Pick<InstanceFields, "service"> & {
  readonly [Key in keyof InstanceFields]?: InstanceFields[Key] | undefined;
};

/** Whether a service can have this name: 1 to 63 letters, digits, `-`, `_` and inner dots. */
export function isInstanceName(name: string): boolean {
  return NAME.test(name);
}

/**
 * Checks the fields of an instance, and fills in the defaults.
 *
 * @throws {RangeError} that names the field and its bounds.
 *
 * @example
 * instanceFields({ service: "web", port: 80 }).id; // => "web"
 */
export function instanceFields(input: InstanceFieldsInput): InstanceFields {
  const fields = withDefaults(input);
  const { service, id, ownAddress, port, weight } = fields;
  if (!isInstanceName(service))
    throwInvalidField(
      "name",
      service,
      "1 to 63 letters, digits, - and _, optionally separated by single dots",
    );
  if (id === "" || nameByteLength(id) > ID_BYTES_LIMIT) {
    throwInvalidField("id", id, `1 to ${ID_BYTES_LIMIT} bytes`);
  }
  if (ownAddress !== undefined && !isIpAddress(ownAddress) && !HOST_NAME.test(ownAddress)) {
    throwInvalidField(
      "address",
      ownAddress,
      "an IP address or a host name, without a port or brackets",
    );
  }
  if (port !== undefined && !isInRange(port))
    throwInvalidField("port", port, `an integer from 1 to ${NUMBER_LIMIT}`);
  if (!isInRange(weight))
    throwInvalidField("weight", weight, `an integer from 1 to ${NUMBER_LIMIT}`);
  return fields;
}

/** As {@link instanceFields} without its checks: a tag `role` may have any text. */
export function withDefaults(input: InstanceFieldsInput): InstanceFields {
  const weight = input.weight ?? 1;
  const warningWeight = input.warningWeight ?? weight;
  const { service, ownAddress, port, taggedAddresses } = input;
  return exhaustiveFields({
    service: { service },
    id: { id: input.id ?? service },
    ownAddress: { ownAddress },
    port: { port },
    serviceTags: { serviceTags: input.serviceTags ?? [] },
    meta: { meta: input.meta ?? {} },
    taggedAddresses: { ...(taggedAddresses && { taggedAddresses }) },
    weight: { weight },
    warningWeight: { ...(warningWeight !== weight && { warningWeight }) },
    enablesTagOverride: { ...(input.enablesTagOverride === true && { enablesTagOverride: true }) },
    failOpen: { failOpen: input.failOpen ?? false },
  });
}

/** @throws {RangeError} if one member cannot have all these instances. */
export function checkInstances(instances: readonly InstanceFields[]): void {
  if (instances.length > INSTANCE_LIMIT) {
    throw new RangeError(
      `too many instances (${instances.length}): the limit is ${INSTANCE_LIMIT} per member`,
    );
  }
  const ids = new Set<string>();
  let byteCount = 0;
  for (const { service, id, ownAddress = "", serviceTags, meta, taggedAddresses } of instances) {
    if (ids.has(id)) {
      throw new RangeError(
        `two instances have the id ${JSON.stringify(id)}: give each a unique id`,
      );
    }
    ids.add(id);
    const tagged = Object.entries(taggedAddresses ?? {}).map(
      ([name, { address }]) => name + address,
    );
    const texts = [
      service,
      id,
      ownAddress,
      ...serviceTags,
      ...Object.entries(meta).flat(),
      ...tagged,
    ];
    for (const text of texts) byteCount += nameByteLength(text);
  }
  if (byteCount <= FIELD_BYTES_LIMIT) return;
  throw new RangeError(
    `the names, ids, addresses, tags and meta of all instances take ${byteCount} bytes: ` +
      `the limit is ${FIELD_BYTES_LIMIT} (64 KiB) per member`,
  );
}

/** Whether this is an IP address without a zone, and no host name. */
export function isIpAddress(text: string): boolean {
  try {
    return !text.includes("%") && addressBytes(text).length > 0;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** Unlike the weight itself, it may be 0. */
export function isWarningWeight(value: unknown): value is number {
  return value === 0 || (typeof value === "number" && isInRange(value));
}

function isInRange(value: number): boolean {
  return Number.isInteger(value) && value >= 1 && value <= NUMBER_LIMIT;
}

function throwInvalidField(field: string, value: string | number, bounds: string): never {
  const shown = JSON.stringify(typeof value === "string" ? value.slice(0, 200) : value);
  throw new RangeError(`invalid instance ${field} ${shown}: expected ${bounds}`);
}
