/**
 * The names below one branch of the zone, such as `node.serf.`.
 *
 * A name is one text with dots, in lower case. So `web.1` and `web\.1` are the same name.
 */
import type { DnsRecord } from "./dns-records.ts";

const NO_RECORDS: readonly DnsRecord[] = [];

/** The names of one branch. */
export interface Branch {
  /** @returns `undefined` if the name does not exist. The empty name is the branch itself. */
  find(name: string): readonly DnsRecord[] | undefined;
}

/** Groups items by name, and makes the records of a name when it is first asked for. */
export class NameTable<Item> implements Branch {
  readonly #items = new Map<string, Item[]>();
  /** Names that exist because names below them do. Source: RFC 8020. */
  readonly #parents = new Set<string>([""]);
  readonly #records = new Map<string, readonly DnsRecord[]>();
  readonly #recordsOf: (items: readonly Item[]) => readonly DnsRecord[];

  constructor(
    entries: Iterable<readonly [name: string, item: Item]>,
    recordsOf: (items: readonly Item[]) => readonly DnsRecord[],
  ) {
    this.#recordsOf = recordsOf;
    for (const [name, item] of entries) this.#add(name.toLowerCase(), item);
  }

  find(name: string): readonly DnsRecord[] | undefined {
    const known = this.#records.get(name);
    if (known !== undefined) return known;
    const items = this.#items.get(name);
    if (items === undefined) return this.#parents.has(name) ? NO_RECORDS : undefined;
    const records = this.#recordsOf([...new Set(items)]);
    this.#records.set(name, records);
    return records;
  }

  #add(name: string, item: Item): void {
    const items = this.#items.get(name);
    if (items !== undefined) return void items.push(item);
    this.#items.set(name, [item]);
    for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
      this.#parents.add(name.slice(dot + 1));
    }
  }
}
