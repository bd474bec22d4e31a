/**
 * Limits the time and memory of one rendering. Limits are needed because any member can set a value
 * that controls how long a template loops, as in `(1..m.tags.weight)`.
 */
import { Context, type Liquid } from "liquidjs";

/** The limits of a template. */
export const templateLimits = {
  /** The maximum size of the template file, in bytes. */
  sourceBytes: 16_777_216,
  /** The maximum length of the output, in characters. */
  resultLength: 16_777_216,
  /** The maximum length of any array or string that a template creates while it renders. */
  valueLength: 2_000_000,
  /**
   * The maximum total length of all the arrays and strings that one render creates, including those
   * that are no longer in use.
   */
  totalLength: 64_000_000,
  /** The timeout of one render, in milliseconds. */
  renderMs: 5_000,
} as const;

type Limiters = NonNullable<ConstructorParameters<typeof Context>[3]>;

/**
 * Builds a lazy variable with the render's clock stopped, because that time depends on the cluster
 * and not on the template. Calls must not be nested.
 */
export type Untimed = <Value>(build: () => Value) => Value;

/**
 * Creates the Liquid context for one render. The render throws if it exceeds the time limit or the
 * memory limits.
 */
export function limitedContext(
  engine: Liquid,
  scopeOf: (untimed: Untimed) => object,
  withinMs: number,
): Context {
  let untimedMs = 0;
  const scope = scopeOf((build) => {
    const startMs = performance.now();
    const value = build();
    untimedMs += performance.now() - startMs;
    return value;
  });
  const endMs = performance.now() + withinMs;
  let total = 0;
  const use = (length: number): void => {
    if (length > 0) total += length;
    if (length > templateLimits.valueLength || total > templateLimits.totalLength) {
      throw new RangeError("the template exceeded its memory limit");
    }
  };
  const check = (): void => {
    if (performance.now() > endMs + untimedMs)
      throw new RangeError("the template exceeded its render timeout");
  };
  // Use our own limiter objects, with just the methods that Liquid calls. Liquid's limiter class is
  // not exported, and it cannot limit the length of a single value.
  const limiters = { memoryLimit: { use }, renderLimit: { check } } as unknown as Limiters;
  return new Context(scope, engine.options, { sync: true }, { ...limiters, liquid: engine });
}
