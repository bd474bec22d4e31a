/**
 * Counts the elements of all maps, sets, arrays and queues that can be reached from an object, for each
 * class and field.
 *
 * Tests use it to find collections that grow. It uses the inspector of V8, which also sees `#private`
 * fields. So no collection is missed, but it is slow.
 */
import { Session, type Runtime } from "node:inspector";

/** For each `Class.field`: how many elements all such fields have together. */
export type Census = ReadonlyMap<string, number>;

/** How many elements of one collection are searched for more collections. */
const SEARCHED_ELEMENTS = 64;
const GROUP = "census";
const COLLECTIONS = ["array", "arraybuffer", "map", "set", "typedarray"];
/** The global variable through which the inspector finds the root, and what it has seen. */
const SHARED = "serfCensus";

type Thing = Runtime.RemoteObject;

/** The answer of the inspector. Node's types do not have private properties. */
interface Properties extends Runtime.GetPropertiesReturnType {
  readonly privateProperties?: readonly { readonly name: string; readonly value?: Thing }[];
}

/** @param root - where to begin. Variables that functions have captured are not found. */
export function census(root: object): Census {
  const session = new Session();
  const counts = new Map<string, number>();

  /** Calls the inspector. In the same thread it answers at once. */
  const ask = <Answer>(method: string, parameters: object): Answer => {
    let answer: Answer | undefined;
    session.post(method, parameters, (error, result) => {
      if (error !== null) throw error;
      answer = result as Answer;
    });
    if (answer === undefined) throw new Error(`the inspector did not answer ${method} at once`);
    return answer;
  };
  const propertiesOf = ({ objectId = "" }: Thing): Properties =>
    ask("Runtime.getProperties", { objectId, ownProperties: true });
  // The inspector gives the same object a new id each time, so the object itself is remembered.
  const isNew = ({ objectId }: Thing): boolean =>
    ask<Runtime.CallFunctionOnReturnType>("Runtime.callFunctionOn", {
      objectId,
      functionDeclaration: `function () {
        const { seen } = globalThis.${SHARED};
        return !seen.has(this) && Boolean(seen.add(this));
      }`,
      returnByValue: true,
    }).result.value === true;

  /** The first elements of a collection. */
  const elementsOf = (collection: Thing): readonly Thing[] => {
    const { internalProperties = [], result } = propertiesOf(collection);
    if (collection.subtype === "array") return objectsIn(result.slice(0, SEARCHED_ELEMENTS));
    // For a map or set, this is an array of entries, each with its key and value.
    return objectsIn(internalProperties.filter(({ name }) => name === "[[Entries]]"))
      .flatMap((entries) => objectsIn(propertiesOf(entries).result.slice(0, SEARCHED_ELEMENTS)))
      .flatMap((entry) => objectsIn(propertiesOf(entry).result));
  };
  /** The objects in the fields of an object. Those that are collections are counted. */
  const fieldsOf = (thing: Thing): readonly Thing[] => {
    const { privateProperties = [], result } = propertiesOf(thing);
    const fields = [...result, ...privateProperties];
    for (const { name, value } of fields) {
      if (!COLLECTIONS.includes(value?.subtype ?? "")) continue;
      const field = `${thing.className ?? "?"}.${name}`;
      // The description is `Map(3)`, `Array(2)` or `ArrayBuffer(16)`.
      const size = Number(/\((\d+)\)$/.exec(value?.description ?? "")?.[1] ?? 0);
      counts.set(field, (counts.get(field) ?? 0) + size);
    }
    return objectsIn(fields);
  };

  Reflect.set(globalThis, SHARED, { root, seen: new WeakSet() });
  session.connect();
  try {
    const expression = `globalThis.${SHARED}.root`;
    const { result } = ask<Runtime.EvaluateReturnType>("Runtime.evaluate", {
      expression,
      objectGroup: GROUP,
    });
    const waiting: Thing[] = [result];
    for (let thing = waiting.pop(); thing !== undefined; thing = waiting.pop()) {
      if (!isNew(thing)) continue;
      if (["typedarray", "arraybuffer"].includes(thing.subtype ?? "")) continue;
      const isCollection = COLLECTIONS.includes(thing.subtype ?? "");
      waiting.push(...(isCollection ? elementsOf(thing) : fieldsOf(thing)));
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
): readonly Thing[] {
  return properties.flatMap(({ value }) =>
    value?.type === "object" && value.objectId !== undefined ? [value] : [],
  );
}
