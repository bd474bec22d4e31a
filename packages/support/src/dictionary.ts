/**
 * Builds objects whose property names come from peers or clients, such as tags and metadata.
 *
 * A JavaScript engine creates a shape (hidden class) for each property that it adds to an object,
 * unless an earlier object got the same names in the same order. Bun keeps shapes in a region of
 * fixed size, and aborts when that region is full. Only a limited number of name sequences therefore
 * get shapes. Any other object is a hash table, which needs one shape however many names it has.
 * Bun does not collect garbage before it aborts, so this module also forces occasional collections.
 */

/** The maximum number of names in all the sequences that share shapes. */
const SHARED_NAME_LIMIT = 8_192;
/** Longer names never share shapes, so that the remembered names take little memory. */
const SHARED_LENGTH_LIMIT = 128;
/** JavaScriptCore turns an object into a hash table after 128 additions and deletions. */
const CHANGES_TO_HASH_TABLE = 130;
/** A collection is forced after this many new shapes, which take about 25 MiB. */
const SHAPES_PER_COLLECTION = 200_000;
const SCRATCH = Symbol("scratch");

type NameTrie = Map<string, NameTrie>;

const sharedNames: NameTrie = new Map();
let sharedNameCount = 0;
let newShapeCount = 0;

/** Other runtimes keep shapes on the ordinary heap, so they need none of this. */
const bun = (globalThis as { Bun?: { gc(isSynchronous: boolean): unknown } }).Bun;

/**
 * Like `Object.fromEntries`, but creates a bounded number of shapes.
 *
 * @param target - the empty object to fill, for example one without a prototype.
 */
export function dictionaryOf<Value>(
  entries: readonly (readonly [string, Value])[],
  target: Record<string, Value> = {},
): Record<string, Value> {
  boundShapes(target, entries);
  for (const [name, value] of entries) {
    // Assigning to an inherited name such as `__proto__` would not create a property.
    if (name in target) {
      const descriptor = { value, configurable: true, enumerable: true, writable: true };
      Object.defineProperty(target, name, descriptor);
    } else target[name] = value;
  }
  return target;
}

/**
 * Sorts entries by name, and keeps the order of duplicates. Go encodes a map in random order, and
 * each order would use up shared names of its own.
 */
export function sortedByName<Entry extends readonly [string, unknown]>(
  entries: readonly Entry[],
): Entry[] {
  return entries.toSorted(([a], [b]) => Number(a > b) - Number(a < b));
}

/** Copies an object that `JSON.parse` has returned, which has a shape for each name. */
export function dictionaryOfParsed<Value>(
  parsed: Readonly<Record<string, Value>>,
): Record<string, Value> {
  const entries = Object.entries(parsed);
  if (bun !== undefined && !shareShapes(entries)) newShapeCount += entries.length;
  return dictionaryOf(entries);
}

/** Prepares a new object, to which the caller then adds properties with the entries' names. */
export function boundShapes(
  target: object,
  entries: readonly (readonly [string, unknown])[],
): void {
  if (bun === undefined || shareShapes(entries)) return;
  newShapeCount += 1;
  if (newShapeCount >= SHAPES_PER_COLLECTION) {
    newShapeCount = 0;
    bun.gc(true);
  }
  for (let count = 0; count < CHANGES_TO_HASH_TABLE; count += 2) {
    Reflect.set(target, SCRATCH, true);
    Reflect.deleteProperty(target, SCRATCH);
  }
}

/** Remembers a sequence of names. Returns false if that would exceed a limit. */
function shareShapes(entries: readonly (readonly [string, unknown])[]): boolean {
  let trie = sharedNames;
  for (const [name] of entries) {
    let next = trie.get(name);
    if (next === undefined) {
      if (sharedNameCount === SHARED_NAME_LIMIT || name.length > SHARED_LENGTH_LIMIT) return false;
      sharedNameCount += 1;
      next = new Map();
      trie.set(name, next);
    }
    trie = next;
  }
  return true;
}
