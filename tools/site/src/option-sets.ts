/** Finds the options objects that a package's public functions, constructors and methods accept. */
import ts from "typescript-5";
import { exportedNames, type Library } from "./exported-names.ts";
import { checker, descriptionOf, exportedSymbol, isPublic } from "./typescript-program.ts";

/** One property of an options object. */
export interface Option {
  /** The option's name. For a nested option, this is a dotted path such as `defence.errorMin`. */
  readonly name: string;
  /**
   * The name of the interface or constant that declares the option, or an empty string if there is
   * none.
   */
  readonly owner: string;
  readonly type: string;
  readonly isRequired: boolean;
  readonly description: string;
}

/**
 * The options of one options object, and the names of the functions, constructors and methods that
 * accept it.
 */
export interface OptionSet {
  readonly calls: string[];
  readonly options: readonly Option[];
}

type Call = readonly [name: string, declaration: ts.SignatureDeclaration];

const OPTIONS_TYPE = /^\w*(Options|OptionsInput|Settings|Timed)\b/;
/**
 * Matches the types of nested options objects, whose fields are each listed as a separate option.
 */
const NESTED_TYPE = /^(Partial<(\w+Limits|DefenceOptions|RefinementOptions)|CoalescePeriods)\b/;

/**
 * Lists the options objects that a package's public API accepts. Calls with identical options share
 * one entry. Calls whose only option is `signal` are left out.
 */
export function optionSets({ entries }: Library): readonly OptionSet[] {
  const sets = new Map<string, OptionSet>();
  const calls = entries.flatMap(({ file }) =>
    exportedNames(file)
      .filter(({ advice, name }) => advice === undefined && !name.endsWith("Error"))
      .flatMap(({ name }) => callsOf(name, exportedSymbol(file, name))),
  );
  for (const [call, { parameters }] of calls) {
    const options = parameters.filter(isOptions).flatMap((each) => optionsOf(each, ""));
    if (options.every(({ name }) => name === "signal")) continue;
    const key = JSON.stringify(options.map((each) => ({ ...each, owner: "" })));
    const set = sets.get(key) ?? { calls: [], options };
    if (!set.calls.includes(call)) set.calls.push(call);
    sets.set(key, set);
  }
  // A state machine and its Node wrapper can have the same name, which gives two sets with the same
  // calls. Keep only the later set, which belongs to the wrapper.
  return [...new Map([...sets.values()].map((set) => [set.calls.join(), set])).values()];
}

function callsOf(name: string, symbol: ts.Symbol): Call[] {
  return (symbol.declarations ?? []).flatMap((node): Call[] => {
    if (ts.isFunctionDeclaration(node)) return [[name, node]];
    if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return [];
    return [...node.members].flatMap((member): Call[] => {
      if (!isPublic(member) || !ts.isFunctionLike(member)) return [];
      return [[member.name ? `${name}.${member.name.getText()}` : `new ${name}`, member]];
    });
  });
}

function isOwner(node: ts.Node): node is ts.InterfaceDeclaration | ts.VariableDeclaration {
  return ts.isInterfaceDeclaration(node) || ts.isVariableDeclaration(node);
}

function isOptions({ name, type }: ts.ParameterDeclaration): boolean {
  return name.getText() === "options" || OPTIONS_TYPE.test(type?.getText() ?? "");
}

function optionsOf(holder: ts.Node, prefix: string): readonly Option[] {
  const properties = checker.getNonNullableType(checker.getTypeAtLocation(holder)).getProperties();
  return properties.flatMap((property) => {
    const node = property.declarations?.[0];
    if (node === undefined || !isPublic(node)) return [];
    const written = ts.isPropertySignature(node) ? node.type?.getText() : undefined;
    const type = (written ?? checker.typeToString(checker.getTypeOfSymbol(property)))
      .replaceAll(/\/\*\*[^]*?\*\//g, "")
      .replaceAll(/\s+/g, " ")
      .replace(/^([^=]*|\(\(.*\)) \| undefined$/, "$1");
    const advice = ts.getTextOfJSDocComment(ts.getJSDocDeprecatedTag(node)?.comment);
    const option = {
      name: prefix + property.name,
      owner: ts.findAncestor(node, isOwner)?.name.getText() ?? "",
      type,
      isRequired: !(property.flags & ts.SymbolFlags.Optional),
      description: advice ? `Deprecated. ${advice.replaceAll(/\s+/g, " ")}` : descriptionOf(node),
    };
    return NESTED_TYPE.test(type) ? [option, ...optionsOf(node, `${option.name}.`)] : [option];
  });
}
