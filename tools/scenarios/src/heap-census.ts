/**
 * Finds memory leaks by measuring every map, set and array that is reachable from an object.
 *
 * The traversal uses the V8 inspector, which is slow but can see `#private` fields.
 */
import { Session, type Runtime } from "node:inspector";

/** The number of elements in each `Class.field`, summed over all instances of the class. */
export type Census = ReadonlyMap<string, number>;

/**
 * The traversal follows only this many elements of each collection when it looks for nested
 * collections.
 */
const SEARCHED_ELEMENTS = 64;
const GROUP = "census";
const COLLECTIONS = ["array", "arraybuffer", "map", "set", "typedarray"];
/** The name of the global variable that exposes the root and the visited set to the inspector. */
const SHARED = "serfCensus";

type RemoteObject = Runtime.RemoteObject;

/** An inspector response, including the `privateProperties` field that Node's types omit. */
interface Properties extends Runtime.GetPropertiesReturnType {
  readonly privateProperties?: readonly { readonly name: string; readonly value?: RemoteObject }[];
}

/** Measures the collections reachable from `root`. Variables captured by closures are missed. */
export function census(root: object): Census {
  const session = new Session();
  const counts = new Map<string, number>();

  /** Calls the inspector, which responds synchronously on the same thread. */
  const post = <Result>(method: string, parameters: object): Result => {
    let response: Result | undefined;
    session.post(method, parameters, (error, result) => {
      if (error !== null) throw error;
      response = result as Result;
    });
    if (response === undefined) throw new Error(`the inspector did not answer ${method} at once`);
    return response;
  };
  const propertiesOf = ({ objectId = "" }: RemoteObject): Properties =>
    post("Runtime.getProperties", { objectId, ownProperties: true });
  // Track visited objects by identity, because the inspector assigns a new ID on every lookup.
  const isNew = ({ objectId }: RemoteObject): boolean =>
    post<Runtime.CallFunctionOnReturnType>("Runtime.callFunctionOn", {
      objectId,
      functionDeclaration: `function () {
        const { seen } = globalThis.${SHARED};
        return !seen.has(this) && Boolean(seen.add(this));
      }`,
      returnByValue: true,
    }).result.value === true;

  /** Returns the objects among the first `SEARCHED_ELEMENTS` elements of a collection. */
  const elementsOf = (collection: RemoteObject): readonly RemoteObject[] => {
    const { internalProperties = [], result } = propertiesOf(collection);
    if (collection.subtype === "array") return objectsIn(result.slice(0, SEARCHED_ELEMENTS));
    // The inspector exposes a map's or set's contents as the internal property `[[Entries]]`, an
    // array of objects that each hold a key and a value.
    return objectsIn(internalProperties.filter(({ name }) => name === "[[Entries]]"))
      .flatMap((entries) => objectsIn(propertiesOf(entries).result.slice(0, SEARCHED_ELEMENTS)))
      .flatMap((entry) => objectsIn(propertiesOf(entry).result));
  };
  /** Records the sizes of an object's collection fields, and returns its child objects. */
  const fieldsOf = (remote: RemoteObject): readonly RemoteObject[] => {
    const { privateProperties = [], result } = propertiesOf(remote);
    const fields = [...result, ...privateProperties];
    for (const { name, value } of fields) {
      if (!COLLECTIONS.includes(value?.subtype ?? "")) continue;
      const field = `${remote.className ?? "?"}.${name}`;
      // Read the size from the inspector's description, which looks like `Map(3)`, `Array(2)` or
      // `ArrayBuffer(16)`.
      const size = Number(/\((\d+)\)$/.exec(value?.description ?? "")?.[1] ?? 0);
      counts.set(field, (counts.get(field) ?? 0) + size);
    }
    return objectsIn(fields);
  };

  Reflect.set(globalThis, SHARED, { root, seen: new WeakSet() });
  session.connect();
  try {
    const expression = `globalThis.${SHARED}.root`;
    const { result } = post<Runtime.EvaluateReturnType>("Runtime.evaluate", {
      expression,
      objectGroup: GROUP,
    });
    const waiting: RemoteObject[] = [result];
    for (let remote = waiting.pop(); remote !== undefined; remote = waiting.pop()) {
      if (!isNew(remote)) continue;
      if (["typedarray", "arraybuffer"].includes(remote.subtype ?? "")) continue;
      const isCollection = COLLECTIONS.includes(remote.subtype ?? "");
      waiting.push(...(isCollection ? elementsOf(remote) : fieldsOf(remote)));
    }
    return counts;
  } finally {
    session.post("Runtime.releaseObjectGroup", { objectGroup: GROUP });
    session.disconnect();
    Reflect.deleteProperty(globalThis, SHARED);
  }
}

function objectsIn(
  properties: readonly Pick<Runtime.PropertyDescriptor, "value">[],
): readonly RemoteObject[] {
  return properties.flatMap(({ value }) =>
    value?.type === "object" && value.objectId !== undefined ? [value] : [],
  );
}
