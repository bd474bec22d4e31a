/**
 * Replaces `vitest` during mutation testing. It collects each test as a function that can be rerun
 * without any startup cost.
 *
 * Only the API that the mutated packages' unit tests use is implemented. A test that needs more
 * fails in Stryker's dry run.
 */
import { format } from "node:util";
import {
  ASYMMETRIC_MATCHERS_OBJECT,
  chai,
  GLOBAL_EXPECT,
  JestAsymmetricMatchers,
  JestChaiExpect,
  JestExtend,
  setState,
} from "@vitest/expect";

/** A test that was registered with `it` and can be run repeatedly, including its hooks. */
export interface CollectedTest {
  /** Unique ID made from the file path and the title. */
  readonly id: string;
  readonly title: string;
  readonly file: string;
  readonly run: () => Promise<void>;
}

type Body = (...args: never[]) => unknown;
type Hook = () => unknown;

interface Suite {
  readonly title: string;
  readonly before: Hook[];
  readonly after: Hook[];
  readonly outer: Suite | undefined;
}

let file = "";
let suite: Suite = { title: "", before: [], after: [], outer: undefined };
let tests: CollectedTest[] = [];

/** Collects the tests that a file declares while it is imported. */
export async function collectTests(
  path: string,
  load: () => Promise<unknown>,
): Promise<CollectedTest[]> {
  file = path;
  suite = { title: "", before: [], after: [], outer: undefined };
  tests = [];
  await load();
  return tests;
}

function declareSuite(title: string, body: () => unknown): void {
  const outer = suite;
  suite = { title, before: [], after: [], outer };
  body();
  suite = outer;
}

function declareTest(title: string, body: Body, args: readonly unknown[] = []): void {
  const own = suite;
  const words = [title];
  for (let at: Suite | undefined = own; at !== undefined; at = at.outer) words.unshift(at.title);
  const full = words.filter((word) => word !== "").join(" › ");
  const duplicates = tests.filter(
    (test) => test.title === full || test.title.startsWith(`${full} #`),
  );
  const unique = duplicates.length === 0 ? full : `${full} #${duplicates.length + 1}`;
  tests.push({
    id: `${file} › ${unique}`,
    title: unique,
    file,
    run: async () => {
      for (const hook of hooksOf(own, "before").reverse()) await hook();
      try {
        await body(...(args as never[]));
      } finally {
        for (const hook of hooksOf(own, "after")) await hook();
      }
    },
  });
}

/** Lists the hooks of a suite and its ancestors, innermost first. */
function hooksOf(own: Suite, when: "before" | "after"): Hook[] {
  const hooks: Hook[] = [];
  for (let at: Suite | undefined = own; at !== undefined; at = at.outer) hooks.push(...at[when]);
  return hooks;
}

type Declare = (title: string, body: Body, args?: readonly unknown[]) => void;

/** Implements `it.each(rows)(title, body)`. Array rows are spread into arguments. */
function eachOf(
  declare: Declare,
): (rows: readonly unknown[]) => (title: string, body: Body) => void {
  return (rows) => (title, body) => {
    for (const row of rows) {
      const args: readonly unknown[] = Array.isArray(row) ? row : [row];
      declare(titleOf(title, args), body, args);
    }
  };
}

function titleOf(title: string, args: readonly unknown[]): string {
  const [first] = args;
  const named = title.replaceAll(/\$(\w+)/g, (whole, key: string) =>
    typeof first === "object" && first !== null && key in first
      ? String((first as Record<string, unknown>)[key])
      : whole,
  );
  const places = named.match(/%[sdifjoO]/g)?.length ?? 0;
  return format(named, ...args.slice(0, places));
}

interface Declaration {
  (title: string, body: Body): void;
  readonly each: ReturnType<typeof eachOf>;
  readonly runIf: (condition: unknown) => Declare;
}

function declarationOf(declare: Declare): Declaration {
  const ignore: Declare = () => undefined;
  return Object.assign((title: string, body: Body) => declare(title, body), {
    each: eachOf(declare),
    runIf: (condition: unknown) => (condition ? declare : ignore),
  });
}

/** Registers a test. */
export const it: Declaration = declarationOf(declareTest);
/** Registers a suite. */
export const describe: Declaration = declarationOf((title, body, args = []) =>
  declareSuite(title, () => body(...(args as never[]))),
);
/** Registers a hook that runs before each test in the current suite. */
export const beforeEach = (hook: Hook): void => void suite.before.push(hook);
/** Registers a hook that runs after each test in the current suite. */
export const afterEach = (hook: Hook): void => void suite.after.unshift(hook);

chai.use(JestExtend);
chai.use(JestChaiExpect);
chai.use(JestAsymmetricMatchers);

const globals = globalThis as unknown as Record<string | symbol, object>;

/** An `expect` that uses Vitest's real matchers. */
export const expect: typeof chai.expect = Object.assign(
  (value: unknown, message?: string) => chai.expect(value, message),
  chai.expect,
  globals[ASYMMETRIC_MATCHERS_OBJECT],
);
globals[GLOBAL_EXPECT] = expect;
setState({ assertionCalls: 0 }, expect as never);
