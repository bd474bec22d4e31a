/**
 * Loads the packages' public entry points into the TypeScript compiler, so that the page generators
 * can inspect types and docstrings. This uses TypeScript 5, because that version has a stable
 * compiler API.
 */
import ts from "typescript-5";
import { libraries } from "./exported-names.ts";

const program = ts.createProgram(
  libraries.flatMap(({ entries }) => entries.map(({ file }) => file)),
  {
    module: ts.ModuleKind.NodeNext,
    customConditions: ["@x/source"],
    lib: ["lib.es2023.d.ts"],
    types: [],
    strict: true,
  },
);

export const checker: ts.TypeChecker = program.getTypeChecker();

/** Follows re-exports to the symbol that `file` exports as `name`. */
export function exportedSymbol(file: string, name: string): ts.Symbol {
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  const symbol = module && checker.tryGetMemberInModuleExports(name, module);
  if (symbol === undefined) throw new Error(`${file} does not export ${name}`);
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

/** Whether a declaration is neither private nor marked `@internal`. */
export function isPublic(node: ts.Declaration): boolean {
  const name = ts.getNameOfDeclaration(node);
  return (
    !(name !== undefined && ts.isPrivateIdentifier(name)) &&
    !(ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal")
  );
}

/** The docstring of a declaration on one line, without its tags. */
export function descriptionOf(node: ts.Node): string {
  const comment = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.comment;
  return (ts.getTextOfJSDocComment(comment) ?? "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(/\{@link ([^}]+?) ?\}/g, "`$1`");
}
