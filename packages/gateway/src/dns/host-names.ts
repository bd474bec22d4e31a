/** The names under which members and the addresses of instances are hosts in the zone. */
import { createHash } from "node:crypto";
import { encodeName } from "@x/swim/wire/internal";
import { addressRecords, type DnsRecord, fitsName, type Labels } from "./dns-records.ts";

const HEX_ADDRESS = /^(?:[\da-f]{8}|[\da-f]{32})$/;

/** `NAME.node.serf.`, with the labels of a host name; with a substitute if DNS cannot hold them. */
export function memberTarget(name: string, domain: Labels): Labels {
  const target = [...name.replace(/\.$/, "").split("."), "node", ...domain];
  return fitsName(target) ? target : [substituteLabel(name), "node", ...domain];
}

/** At most 45 bytes: the first letters and digits of a name, and a hash of all of it. */
export function substituteLabel(name: string): string {
  const hash = createHash("sha256").update(encodeName(name)).digest("hex").slice(0, 12);
  const words = name.match(/[a-z\d]+/gi) ?? ["member"];
  return `${words.join("-").slice(0, 32)}-${hash}`;
}

/** `ac110005.addr.serf.` for 172.17.0.5, as Consul names an address that is not its node's. */
export function addressTarget(address: Uint8Array, domain: Labels): Labels {
  return [Buffer.from(address).toString("hex"), "addr", ...domain];
}

/** The records of a name below `addr.serf.`; `undefined` if it does not exist. */
export function findAddress(name: string): readonly DnsRecord[] | undefined {
  if (name === "") return [];
  return HEX_ADDRESS.test(name) ? addressRecords(Buffer.from(name, "hex")) : undefined;
}
