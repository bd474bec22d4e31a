/** Treats an option that is `undefined` like one that is omitted. */

/** Like `Partial`, but also accepts `undefined` under `exactOptionalPropertyTypes`. */
export type Optional<Fields> = { [Key in keyof Fields]?: Fields[Key] | undefined };

type Defined<Fields> = { [Key in keyof Fields]: Exclude<Fields[Key], undefined> };

/** Copies the fields that have a value, so that spreading the copy overwrites no default. */
export function withoutUndefined<Fields extends object>(
  fields: Fields | undefined,
): Partial<Defined<Fields>> {
  const entries = Object.entries(fields ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Partial<Defined<Fields>>;
}
