/**
 * Finds mistakes in a template that are no errors for Liquid. It writes nothing for an unknown name
 * and skips a loop over it, so such a template would replace a good file by a useless one.
 */
import { goQuote } from "@x/agent/formats/internal";
import { didYouMean } from "@x/swim/words/internal";
import type { MissingField } from "./missing-fields.ts";
import { FIELDS } from "./template-variables.ts";

const VARIABLES: readonly string[] = ["members", "services", "self"];
/** Liquid does not read what is in these blocks. */
const UNPARSED_BLOCK = /\{%-?\s*(raw|comment)\s*-?%\}[^]*?\{%-?\s*end\1\s*-?%\}/g;
/** `{{ .Name }}`, `{{ $x := … }}`, a comment, `{{ range … }}`, or a call such as `{{ key "a" }}`. */
const GO_ACTION =
  /\{\{-?\s*(?:[.$][a-z]|\.\s*-?\}\}|\/\*|(?:range|with|if)\s+\w|(?!not\s)[a-z]\w*\s+["`$.(])/i;

/** The names that a template reads. */
export interface TemplateNames {
  /** Those that it does not assign itself. */
  readonly globals: readonly string[];
  /** The first two parts of every name, such as `m` and `tags`. */
  readonly fields: readonly (readonly [variable: string, field: string])[];
}

/** @throws {RangeError} if the text is empty, or in the language of consul-template and confd. */
export function checkLanguage(source: string, name: string): void {
  if (source.trim() === "") throw new RangeError(`the template ${name} is empty`);
  const read = source.replaceAll(UNPARSED_BLOCK, (block) => block.replaceAll(/[^\n]/g, ""));
  const index = read.search(GO_ACTION);
  if (index < 0) return;
  throw new RangeError(
    `${name}, line ${read.slice(0, index).split("\n").length}: this is Go template syntax, as used by ` +
      "consul-template. Write it in Liquid: {% for s in services.web %}{{ s.address }}{% endfor %}",
  );
}

/** @throws {RangeError} if the template reads only names that do not exist. */
export function checkNames({ globals }: TemplateNames, name: string): void {
  const [first] = globals;
  if (first === undefined || globals.some((each) => VARIABLES.includes(each))) return;
  throw new RangeError(`${name}: ${unknownText(first)}`);
}

/**
 * Names that are probably mistakes, as texts for the operator.
 *
 * @param missing - what renderings have shown. The text alone shows only misspelt fields.
 */
export function lintNames(
  { globals, fields }: TemplateNames,
  missing: readonly MissingField[],
): readonly string[] {
  const unknown = globals.filter((name) => !VARIABLES.includes(name)).map(unknownText);
  const misspelt = fields
    .filter(([variable, field]) => variable !== "services" && !FIELDS.includes(field))
    .map(([, field]) => ({ field, meant: didYouMean(field, FIELDS) }))
    .filter(({ meant }) => meant !== "");
  return [
    ...new Set([
      ...unknown,
      ...misspelt.map(({ field, meant }) => `unknown field "${field}".${meant}`),
      ...missing
        .filter(({ field }) => !misspelt.some((each) => each.field === field))
        .map(missingText),
    ]),
  ];
}

function missingText({ owner, field, known }: MissingField): string {
  const advice =
    known.length === 0
      ? "Select an item with [0] or a loop"
      : `Available fields: ${known.join(", ")}`;
  return `${owner} has no field ${goQuote(field)}. ${advice}`;
}

function unknownText(name: string): string {
  return `unknown variable "${name}"; templates can use "members", "services" and "self" (the local member)`;
}
