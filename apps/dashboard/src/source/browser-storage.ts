/** Web Storage that also works where the browser blocks it or its quota is exhausted. */

/** The part of `Storage` that the dashboard uses. */
export type ItemStorage = Pick<Storage, "getItem" | "setItem" | "removeItem">;

/** Wraps a storage area. An item that cannot be stored is kept in memory until the page closes. */
export function browserStorage(area: "localStorage" | "sessionStorage"): ItemStorage {
  const unsaved = new Map<string, string>();
  return {
    getItem(key) {
      try {
        return unsaved.get(key) ?? window[area].getItem(key);
      } catch {
        // Even reading the property throws if storage is blocked, and then nothing was stored.
        return null;
      }
    },
    setItem(key, value) {
      try {
        window[area].setItem(key, value);
        unsaved.delete(key);
      } catch {
        unsaved.set(key, value);
      }
    },
    removeItem(key) {
      unsaved.delete(key);
      try {
        window[area].removeItem(key);
      } catch {
        // Storage is blocked, so the item was only in memory.
      }
    },
  };
}
