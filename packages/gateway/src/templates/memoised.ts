/** Lazy values for one render, which are discarded together with that render. */

/** Wraps `build` so that it runs at most once per key. By default, the argument is the key. */
export function memoised<Value, Argument = void>(
  build: (argument: Argument) => Value,
  keyOf: (argument: Argument) => unknown = (argument) => argument,
): (argument: Argument) => Value {
  const values = new Map<unknown, Value>();
  return (argument) => {
    const key = keyOf(argument);
    if (!values.has(key)) values.set(key, build(argument));
    return values.get(key) as Value;
  };
}
