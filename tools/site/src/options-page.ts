/**
 * Generates `docs/reference/library-options.md`, which lists the options of every public function,
 * constructor and method, with their types and defaults.
 */
import { libraries } from "./exported-names.ts";
import { markdownTable } from "./markdown-table.ts";
import { defaultText } from "./option-defaults.ts";
import { type OptionSet, optionSets } from "./option-sets.ts";

/**
 * The packages that come first on the page, in this order. Likewise, the calls in `FIRST_CALLS`
 * come first within their package.
 */
const FIRST_PACKAGES = ["@x/swim", "@x/serf", "@x/vivaldi", "@x/shards", "@x/gateway"];
const FIRST_CALLS = ["startSwim", "startSerf", "followShards", "startNode", "connectRpc"];

/**
 * Matches the calls that get no table of their own, because it would repeat the table of
 * `startSwim` or `startSerf`. The notes on those two tables describe these calls instead.
 */
const CORE_CALL = /^(resolve(Swim|Serf)Options|new (Swim|Serf))$/;

const NOTES: Readonly<Record<string, string>> = {
  startSwim:
    "`startSerf` accepts the protocol options in this table under `swim`, for example `{ swim: { probeIntervalMs: 500 } }`. " +
    "To drive the `Swim` state machine yourself, pass the protocol options to `resolveSwimOptions`. It requires `name` and `advertiseEndpoint`, and its `bindPort` defaults to the advertised port.",
  startSerf:
    "`swim` takes the protocol options of [`startSwim`](#startswim), with three differences. `acceptNewAddress` defaults to the value of `resolveNameConflicts`. " +
    "`deathMemoryMs` defaults to the larger of `tombstoneTimeoutMs` and `reconnectTimeoutMs`. Serf sets the three `delegateProtocol` options itself. " +
    "To drive the `Serf` state machine yourself, pass the protocol options to `resolveSerfOptions`, which requires `name` and `swim.advertiseEndpoint`.",
  startNode: "[Agent configuration](configuration.md) lists the settings that `config` accepts.",
  "new CoordinateClient":
    "Pass only the options that you want to change, such as `{ gravityRho: 150 }`. To disable `defence` or `refinement`, pass a complete set of options without that group, such as `referenceVivaldiOptions`.",
};

/** Returns the Markdown text of `docs/reference/library-options.md`. */
export function optionsPage(): string {
  const sections = sortedBy(libraries, FIRST_PACKAGES, ({ name }) => name).flatMap((library) => {
    const all = optionSets(library).filter(({ calls }) => !CORE_CALL.test(calls.join()));
    const sets = sortedBy(all, FIRST_CALLS, ({ calls }) => calls.join());
    return sets.length === 0
      ? []
      : [`## ${library.name}`, "", ...sets.flatMap((set) => section(set, sets))];
  });
  return [
    "# Library options",
    "",
    "<!-- Generated from the source by `npx vitest run tools/site -u`. -->",
    "",
    "This page lists the options of every public function, constructor and method. The `API.md` of each package has the full signatures, and [Tuning](../guides/failure-detection.md) explains the trade-offs in failure detection.",
    "",
    "- Options whose names end in `Ms` are in milliseconds.",
    "- Some defaults depend on `profile`, which is `lan` (the default), `wan` or `local`. The table then shows all three values.",
    "- An empty default means that the option is unset unless you pass it.",
    "- Calls whose only option is `signal`, an `AbortSignal` that cancels the call, are not listed.",
    "",
    ...sections,
  ].join("\n");
}

function section({ calls, options }: OptionSet, all: readonly OptionSet[]): readonly string[] {
  const title = calls.toSorted((a, b) => +b.startsWith("new ") - +a.startsWith("new ")).join(", ");
  const notes = calls.flatMap((call) => NOTES[call] ?? []);
  // The section for a worker thread variant, such as `startSerfThread`, lists only how its options
  // differ from those of the same call without the `Thread` suffix.
  const base = all.find((other) => `${other.calls.join()}Thread` === title);
  if (base !== undefined) {
    const missing = base.options.filter(({ name }) => !options.some((each) => each.name === name));
    const names = missing.map(({ name }) => `\`${name}\``).join(", ");
    notes.push(
      `It accepts the options below, and those of \`${base.calls.join()}\` except ${names}.`,
    );
  }
  const inherited = new Set(base?.options.map((each) => JSON.stringify(each)));
  const rows = options
    .filter((each) => !inherited.has(JSON.stringify(each)))
    .map((each) => [`\`${each.name}\`<br>\`${each.type}\``, defaultText(each), each.description]);
  const table = markdownTable(["Option and type", "Default", "Description"], rows);
  // Stop the formatter from padding the table's columns, which would triple the size of the page.
  return [`### ${title}`, "", ...notes, "", "<!-- prettier-ignore -->", ...table, ""];
}

/**
 * Moves the items whose names are in `first` to the front, in the order given there. The remaining
 * items keep their order.
 */
function sortedBy<Item>(
  items: readonly Item[],
  first: readonly string[],
  nameOf: (item: Item) => string,
): readonly Item[] {
  const rank = (item: Item): number => [...first, nameOf(item)].indexOf(nameOf(item));
  return items.toSorted((a, b) => rank(a) - rank(b));
}
