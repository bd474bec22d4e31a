/** Finds definitions that are valid, but will not do what their author wants. */
import { existsSync } from "node:fs";
import {
  type CheckDefinition,
  type InstanceFields,
  readDeclarations,
  quoteIfNeeded,
} from "@x/services/internal";
import { commandOf } from "./probes.ts";

const MYSQL_PORT = 3306;
/** A first word that is a path, with or without quotes. Any other may be the shell's own. */
const PROGRAM_PATH =
  /^(?:'([^']*\/[^']*)'|"([^"$`]*\/[^"$`]*)"|([\w.+-]*\/[\w./+-]+))(?=[\s;|&]|$)/;

/** The checks of an instance, or without `fields` those of the member. */
export interface WarnedChecks {
  readonly fields: Pick<InstanceFields, "id"> | undefined;
  readonly checks: readonly CheckDefinition[];
}

/** One text for each trap. */
export function definitionWarnings({ fields, checks }: WarnedChecks): readonly string[] {
  return checks.flatMap((check) => {
    const trap = pitfallOf(check);
    return trap === undefined
      ? []
      : `The check ${fields ? `of ${quoteIfNeeded(fields.id)}` : quoteIfNeeded(check.id)} ${trap}`;
  });
}

/** The same for an entry; none if it is invalid. */
export function entryWarnings(entry: unknown): readonly string[] {
  try {
    const { instances, loneChecks } = readDeclarations([entry]);
    const lone = { fields: undefined, checks: loneChecks.map(({ check }) => check) };
    return [...instances, lone].flatMap(definitionWarnings);
  } catch (error) {
    if (error instanceof AggregateError) return [];
    throw error;
  }
}

function pitfallOf(check: CheckDefinition): string | undefined {
  switch (check.kind) {
    case "tcp":
      if (check.port !== MYSQL_PORT) return undefined;
      return (
        `connects to port ${MYSQL_PORT} without logging in. MariaDB and MySQL block an address ` +
        "after 100 such connections. Use a script check, such as 'mysqladmin ping || exit 2'"
      );
    case "script": {
      const path = PROGRAM_PATH.exec(commandOf(check))?.slice(1).join("");
      return path === undefined || existsSync(path)
        ? undefined
        : `runs ${path}, which does not exist`;
    }
    case "http":
    case "grpc":
    case "ttl":
      return undefined;
  }
}
