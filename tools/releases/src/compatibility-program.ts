/**
 * Turns the record of a release into a program that compiles only while today's packages keep what
 * the release promised:
 *
 * - Every name exists, and so does every field and method.
 * - A function, method or constructor accepts what it accepted, and returns what it returned.
 * - What a program wrote as a value of a type still is one: no field has become required.
 * - What a program read from a value still has its type: no union has grown.
 *
 * `extensible-types.ts` names the types that are free of one of the last two.
 */
import { isOnlyRead, isOnlyWritten, isOpenUnion } from "./extensible-types.ts";
import { namespaceOf, STATIC, UNEXPORTED } from "./release-record.ts";

/** One line of the program, and what it means if that line does not compile. */
export interface ProgramLine {
  readonly code: string;
  readonly fault: string;
}

const PRELUDE = [
  "type Unnamed<_A = 0, _B = 0> = any;",
  "type None<_ extends never> = 0;",
  "type Kind<Union> = Union extends { kind: infer Name } ? Name : Union;",
];

const HEAD = /^(\w+) (\w+)(<.*?>(?= |$))?/;
const METHOD = /^([\w.[\]]+\??)([(<].*)/;

/** @param record - the complete lines of one release. */
export function compatibilityProgram(record: readonly string[]): ProgramLine[] {
  const entries = new Set(record.map((line) => line.slice(0, line.indexOf("\t"))));
  entries.delete(UNEXPORTED);
  return [
    ...PRELUDE.map((code) => ({ code, fault: "the check itself is wrong" })),
    ...[...entries].map((entry) => ({
      code: `import * as ${namespaceOf(entry)} from "${entry}";`,
      fault: `${entry} is gone`,
    })),
    ...record.flatMap(checksOf),
  ];
}

function checksOf(line: string, index: number): ProgramLine[] {
  const [entry = "", head = "", ...members] = line
    .replaceAll(/Parameters<Unnamed.*?>/g, "any")
    .split("\t");
  const [, kind = "", name = "", parameters = ""] = HEAD.exec(head) ?? [];
  const say = (code: string, fault: string): ProgramLine => ({
    code,
    fault: `${entry} ${name}: ${fault}`,
  });
  const declared = say(declarationOf(kind, head, members), "uses a name that is gone");
  if (entry === UNEXPORTED) return [declared];

  const now = `${namespaceOf(entry)}.${name}`;
  const checks: ProgramLine[] = [];
  if (kind === "function" || kind === "const" || kind === "let") {
    checks.push(say(`const value: typeof ${name} = ${now};`, "is gone or has another type"));
  } else {
    const names = [...parameters.matchAll(/(?:^<|, )(\w+)/g)].map((match) => match[1]).join();
    const [old, today] = [name, now].map((type) => (names === "" ? type : `${type}<${names}>`));
    const assign = (from = "", to = ""): string =>
      `void function ${parameters}(value: ${from}): ${to} { return value; };`;
    const isOpen = isOpenUnion(name);
    const plain = (type = ""): string =>
      type.replace(/<.*/, (list) => list.replaceAll(/\w+/g, "any"));
    checks.push(
      isOpen
        ? say(
            `type Kinds = None<Exclude<Kind<${plain(old)}>, Kind<${plain(today)}>>>;`,
            "has lost a kind",
          )
        : say(
            `type Keys = None<Exclude<keyof ${plain(old)}, keyof ${plain(today)}>>;`,
            "has lost a field",
          ),
    );
    if (!isOpen && !isOnlyWritten(name)) {
      checks.push(say(assign(today, old), "gives programs something that they do not expect"));
    }
    if (!isOpen && kind !== "class" && !isOnlyRead(entry, name)) {
      checks.push(say(assign(old, today), "refuses a value that programs wrote"));
    }
    if (members.some((member) => STATIC.test(member))) {
      const statics = `const statics: ${staticSide(members, parameters)} = ${now};`;
      checks.push(say(statics, "has another constructor or static member"));
    }
  }
  return [say(`namespace Check${index} {`, ""), declared, ...checks, say("}", "")];
}

function declarationOf(kind: string, head: string, members: readonly string[]): string {
  if (kind !== "interface" && kind !== "class") {
    return [head, ...members].map((part) => `declare ${part};`).join(" ");
  }
  const asInterface = head.replace(/^class/, "interface").replace(/ implements .*/, "");
  const own = members.filter((member) => !STATIC.test(member));
  return `${asInterface} ${bodyOf(own)}`;
}

function staticSide(members: readonly string[], parameters: string): string {
  const statics = members.filter((member) => member.startsWith("static "));
  const constructors = members.filter((member) => member.startsWith("constructor("));
  const signatures = constructors.map(
    (text) => `{ ${text.replace("constructor", `new ${parameters}`)}: unknown }`,
  );
  return [bodyOf(statics.map((member) => member.slice("static ".length))), ...signatures].join(
    " & ",
  );
}

/** Methods become properties, since the compiler lets the parameters of a method narrow. */
function bodyOf(members: readonly string[]): string {
  const methods = new Map<string, string>();
  for (const [, name = "", signature] of members.map((member) => METHOD.exec(member) ?? [])) {
    if (signature !== undefined) methods.set(name, `${methods.get(name) ?? ""}${signature};`);
  }
  const others = members.filter((member) => {
    return !METHOD.test(member) && !methods.has(member.slice(0, member.indexOf(":")));
  });
  const properties = [...methods].map(([name, signatures]) => `${name}: { ${signatures} }`);
  return `{ ${[...others, ...properties].join("; ")} }`;
}
