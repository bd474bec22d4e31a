/**
 * Prints exported declarations without their bodies and private members, as a `.d.ts` file would.
 */
import ts from "typescript-5";
import { checker, descriptionOf, exportedSymbol, isPublic } from "./typescript-program.ts";

/** Returns the declaration of one export, with all its overloads, as unformatted source text. */
export function signatureOf(file: string, name: string): string {
  const symbol = exportedSymbol(file, name);
  return (symbol.declarations ?? [])
    .filter(isShown)
    .map((node) => declarationText(node).replace(new RegExp(`\\b${symbol.name}\\b`), name))
    .join("\n");
}

function isShown(node: ts.Declaration): boolean {
  if (ts.isClassStaticBlockDeclaration(node)) return false;
  return isPublic(node) && !(ts.isFunctionLike(node) && checker.isImplementationOfOverload(node));
}

function declarationText(node: ts.Declaration): string {
  if (ts.isVariableDeclaration(node))
    return `declare const ${node.name.getText()}: ${typeText(node)};`;
  if (ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) {
    const inner = adaptedDeclaration(node);
    const overridden = new Set([...node.members].map((member) => member.name?.getText()));
    const inherited = [...(inner?.members ?? [])].filter(
      (member) => !overridden.has(member.name?.getText()),
    );
    const head = inner ?? node;
    const members = [...node.members, ...inherited].filter(isShown).map((member) => {
      const isDeprecated = ts.getJSDocDeprecatedTag(member) !== undefined;
      const comment = isDeprecated ? "@deprecated" : descriptionOf(member);
      return `${docComment(comment)}${declarationText(member)}`;
    });
    const prefix = ts.isClassDeclaration(node) ? "declare " : "";
    return [prefix + textBefore(head, head.members.pos), ...members, "}"].join("\n");
  }
  if (ts.isFunctionLike(node)) {
    const parameters = node.parameters.map(parameterText).join(", ");
    const result = node.type === undefined ? "" : `: ${node.type.getText()}`;
    const head = textBefore(node, node.parameters.pos).replaceAll(/\b(?:async|override) |\*/g, "");
    return `${head}${parameters})${result};`;
  }
  if (ts.isPropertyDeclaration(node)) {
    return `${textBefore(node, (node.questionToken ?? node.name).end)}: ${typeText(node)};`;
  }
  return textBefore(node, node.end);
}

type TypeWithMembers = ts.ClassDeclaration | ts.InterfaceDeclaration;

/**
 * For a backward compatibility adapter in `compat/`, finds the declaration that the adapter
 * extends, directly or through `Omit`. Returns `undefined` unless that base type has the same name
 * as `node`.
 */
function adaptedDeclaration(node: TypeWithMembers): TypeWithMembers | undefined {
  const base = node.heritageClauses?.[0]?.types[0];
  const symbol = base && checker.getTypeAtLocation(base.typeArguments?.[0] ?? base).getSymbol();
  if (symbol?.name !== node.name?.text) return undefined;
  return symbol?.declarations?.find(
    (each) => ts.isClassDeclaration(each) || ts.isInterfaceDeclaration(each),
  );
}

function parameterText(node: ts.ParameterDeclaration): string {
  const type = typeText(node);
  // A destructured parameter has no name, so name it after the last word of its type. For example,
  // a `QueryOptions` parameter becomes `options`.
  const fallback = /^(?:(?:Pick|Omit|Partial)<)?\w*([A-Z][a-z]+)/.exec(type)?.[1]?.toLowerCase();
  const name = ts.isIdentifier(node.name) ? node.name.text : (fallback ?? "options");
  const mark = checker.isOptionalParameter(node) ? "?" : "";
  return `${node.dotDotDotToken ? "..." : ""}${name}${mark}: ${type}`;
}

function typeText(node: ts.Declaration & { readonly type?: ts.TypeNode }): string {
  return (
    node.type?.getText() ??
    checker.typeToString(checker.getTypeAtLocation(node), node, ts.TypeFormatFlags.NoTruncation)
  );
}

function textBefore(node: ts.Node, end: number): string {
  return node
    .getSourceFile()
    .text.slice(node.getStart(), end)
    .replace(/^export /, "");
}

function docComment(text: string): string {
  const lines = text.match(/\S.{0,89}(?= |$)|\S+/g) ?? [];
  if (lines.length <= 1) return text === "" ? "" : `/** ${text} */\n`;
  return `/**\n${lines.map((line) => ` * ${line}\n`).join("")} */\n`;
}
