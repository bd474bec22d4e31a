/**
 * Limits the time and memory of one rendering. Members choose the values that a template loops over
 * or repeats, as in `(1..m.tags.weight)`.
 */
import { Context, type Liquid } from "liquidjs";

/** The limits of a template. */
export const templateLimits = {
  /** The size of its file, in bytes. */
  sourceBytes: 16_777_216,
  /** The length of its result, in characters. */
  resultLength: 16_777_216,
  /** The items or characters of one list or text that it makes on the way. */
  valueLength: 2_000_000,
  /** The items and characters of all of them together, also of those that it has dropped again. */
  totalLength: 64_000_000,
  /** The time of one rendering, in milliseconds. */
  renderMs: 5_000,
} as const;

type Limiters = NonNullable<ConstructorParameters<typeof Context>[3]>;

/** A context for one rendering, which throws at a limit. */
export function limitedContext(engine: Liquid, scope: object, withinMs: number): Context {
  const endMs = performance.now() + withinMs;
  let total = 0;
  const use = (length: number): void => {
    if (length > 0) total += length;
    if (length > templateLimits.valueLength || total > templateLimits.totalLength) {
      throw new RangeError("the template exceeded its memory limit");
    }
  };
  const check = (): void => {
    if (performance.now() > endMs) throw new RangeError("the template exceeded its render timeout");
  };
  // The engine's own limiter has only a total, and its class is not exported. It calls just these.
  const limiters = { memoryLimit: { use }, renderLimit: { check } } as unknown as Limiters;
  return new Context(scope, engine.options, { sync: true }, { ...limiters, liquid: engine });
}
