/**
 * The records below `service.serf.`: the instances that the catalogue gives traffic.
 *
 *     NAME     TAG.NAME     _NAME._tcp     _NAME._udp     _NAME._TAG
 */
import type { CatalogueService } from "@x/serf/services";
import { isIpAddress, mostTrusted, exhaustiveFields } from "@x/services/internal";
import { addressBytes } from "@x/swim/wire/internal";
import type { ClusterCatalogue, ClusterMember } from "../agent/cluster-agent.ts";
import type { ClusterInstance } from "../agent/last-resort-view.ts";
import { recordType } from "./dns-query-parser.ts";
import {
  addressRecords,
  cnameRecord,
  distinct,
  type DnsRecord,
  hostLabels,
  type Labels,
  srvRecord,
} from "./dns-records.ts";
import { addressTarget, memberTarget } from "./host-names.ts";

/** Source: RFC 2782. */
const SRV_NAME = /^_(.+?)\._(.+)$/s;
const PROTOCOLS = new Set(["tcp", "udp"]);

type ClusterService = CatalogueService<ClusterMember>;

/** The records of one service by tag, and what else they depend on. */
interface CachedRecords {
  readonly place: string | undefined;
  readonly byTag: Map<string | undefined, readonly DnsRecord[]>;
}

/** How the branch makes its records. */
export interface ServiceRecordsOptions {
  readonly domain: Labels;
  /** The key of a tag: members with the own member's value of it are preferred. Empty = none. */
  readonly preferredTag: string;
}

export class ServiceRecords {
  readonly #catalogue: ClusterCatalogue;
  readonly #options: ServiceRecordsOptions;
  readonly #cache = new WeakMap<ClusterService, CachedRecords>();
  /** So a change of one instance of a large service does not encode the names of all again. */
  readonly #instanceRecords = new WeakMap<ClusterInstance, readonly DnsRecord[]>();

  constructor(catalogue: ClusterCatalogue, options: ServiceRecordsOptions) {
    this.#catalogue = catalogue;
    this.#options = options;
  }

  /** @param name - in lower case. @returns `undefined` if it does not exist. */
  find(name: string): readonly DnsRecord[] | undefined {
    const [, service, tag = ""] = SRV_NAME.exec(name) ?? [];
    const servers = service && this.#records(service, PROTOCOLS.has(tag) ? undefined : tag);
    if (servers) return servers.filter(({ type }) => type === recordType.SRV);
    // Tags and services may both have dots, so each dot may stand between the two.
    let records = this.#records(name, undefined);
    for (const { index: dot } of name.matchAll(/\./g)) {
      records ??= this.#records(name.slice(dot + 1), name.slice(0, dot));
    }
    return records ?? (this.#isParent(name) ? [] : undefined);
  }

  /** A resolver may ask label by label, and stops at a name that does not exist. Source: RFC 8020. */
  #isParent(name: string): boolean {
    if (/^(?:_[^.]*)?$/.test(name)) return true;
    const end = `.${name.replace(/\._(?:tcp|udp)$/, "")}`;
    const isBelow = (below: string): boolean => below.toLowerCase().endsWith(end);
    const last = this.#catalogue.service(name.slice(name.lastIndexOf(".") + 1));
    const hasTagBelow = ({ service, serviceTags }: ClusterInstance): boolean =>
      serviceTags.some((tag) => isBelow(`${tag}.${service}`));
    return last?.instances.some(hasTagBelow) || [...this.#catalogue.serviceNames()].some(isBelow);
  }

  #records(name: string, tag: string | undefined): readonly DnsRecord[] | undefined {
    const service = this.#catalogue.service(name);
    if (service === undefined) return undefined;
    const { self } = this.#catalogue;
    const place = this.#placeOf(this.#catalogue.member(self));
    let made = this.#cache.get(service);
    if (made === undefined || made.place !== place) {
      made = { place, byTag: new Map() };
      this.#cache.set(service, made);
    }
    const known = made.byTag.get(tag);
    if (known !== undefined) return known;
    const hasTag = ({ serviceTags }: ClusterInstance): boolean =>
      tag === undefined || serviceTags.some((each) => each.toLowerCase() === tag);
    if (!service.instances.some(hasTag)) return undefined;
    // An instance with another tag cannot take the traffic of a doubtful one.
    const serving = service.lastResort
      ? service.serving.filter(hasTag)
      : mostTrusted(service.instances.filter(hasTag));
    const given = preferMatching(
      serving,
      ({ isUsable, member }) => isUsable && place !== undefined && this.#placeOf(member) === place,
    );
    const records = distinct(given.flatMap((instance) => this.#recordsOf(instance)));
    made.byTag.set(tag, records);
    return records;
  }

  #placeOf(member: ClusterMember | undefined): string | undefined {
    const { preferredTag } = this.#options;
    const isKnown = preferredTag !== "" && member && Object.hasOwn(member.tags, preferredTag);
    return isKnown ? member.tags[preferredTag] : undefined;
  }

  #recordsOf(instance: ClusterInstance): readonly DnsRecord[] {
    let records = this.#instanceRecords.get(instance);
    if (records === undefined) {
      const { address, port, target, weight } = exhaustiveFields({
        ownAddress: this.#hostOf(instance),
        port: { port: instance.port },
        weight: { weight: instance.weight },
        // These choose the instances of an answer.
        service: {},
        serviceTags: {},
        failOpen: {},
        // No record has a place for these.
        id: {},
        meta: {},
        taggedAddresses: {},
        warningWeight: {},
        enablesTagOverride: {},
      });
      records = [
        ...(address.length > 0 ? addressRecords(address) : [cnameRecord(instance.host)]),
        ...(port === undefined ? [] : [srvRecord({ port, weight, target, address })]),
      ];
      this.#instanceRecords.set(instance, records);
    }
    return records;
  }

  /** The address of a host name is not known here, and empty. */
  #hostOf({ member, host }: ClusterInstance): { target: Labels; address: Uint8Array } {
    const { domain } = this.#options;
    if (host === member.address) {
      return { target: memberTarget(member.name, domain), address: member.addressBytes };
    }
    if (!isIpAddress(host)) {
      return { target: hostLabels(host), address: new Uint8Array() };
    }
    const address = addressBytes(host);
    return { target: addressTarget(address, domain), address };
  }
}

/** The instances that are better, if there is one; else all. */
function preferMatching(
  instances: readonly ClusterInstance[],
  isBetter: (instance: ClusterInstance) => boolean,
): readonly ClusterInstance[] {
  const better = instances.filter(isBetter);
  return better.length > 0 ? better : instances;
}
