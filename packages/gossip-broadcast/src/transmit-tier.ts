/**
 * All rumours that were sent equally often. The longest comes first, and of equally long ones the newest.
 *
 * The queue needs the first rumour that still fits into a packet, the last rumour, and to remove any
 * rumour. A balanced search tree does each of these in O(log n). It is an AVL tree, because that is true
 * even in the worst case. The rumours are its nodes, so that nothing is allocated when a rumour moves to
 * another tier. A B+ tree was half as fast with up to 10,000 rumours, and not faster with 100,000.
 *
 * Source: broadcast queue specification §3, §7; Adelson-Velsky and Landis (1962).
 * Read next: `transmit-limited-queue.ts`, the only caller.
 */
import type { Broadcast } from "./broadcast.ts";
import { InvariantError } from "./errors.ts";

/** A rumour in the queue, and its place in the tree of its tier. */
export class QueuedBroadcast {
  readonly broadcast: Broadcast;
  /** Its key, unless it has none or an empty one. */
  readonly name: string | undefined;
  /** Whether other unnamed rumours may replace it. */
  readonly isUnnamed: boolean;
  /**
   * The length of the payload. It is stored here, so that a later change of the payload cannot break the
   * order.
   */
  readonly lengthBytes: number;
  /** Greater is newer; unique within a queue. */
  readonly id: number;
  /** How often it was sent. Changes only while it is in no tier. */
  transmits = 0;
  /**
   * How many transmits others have saved us since it is in this tier. Added to `transmits` at its next
   * turn.
   */
  credit = 0;
  /** The root of the subtree with earlier rumours. */
  before: QueuedBroadcast | undefined = undefined;
  /** The root of the subtree with later rumours. */
  after: QueuedBroadcast | undefined = undefined;
  /** How many levels its subtree has, with itself. */
  height = 1;

  constructor(broadcast: Broadcast, id: number) {
    const { key } = broadcast;
    this.broadcast = broadcast;
    this.name = key === "" ? undefined : key;
    this.isUnnamed = key === undefined && broadcast.invalidates !== undefined;
    this.lengthBytes = broadcast.payload.length;
    this.id = id;
  }
}

/** An ordered set of rumours that share one number of transmits. */
export class TransmitTier {
  #root: QueuedBroadcast | undefined = undefined;
  #size = 0;
  /** The length of the last rumour, or -1 if it must be searched again. */
  #shortestBytes = -1;

  /** How many there are. */
  get size(): number {
    return this.#size;
  }

  /** The root of the tree, for tests that check its balance. */
  get root(): QueuedBroadcast | undefined {
    return this.#root;
  }

  /**
   * Adds a rumour that is in no tier. O(log n).
   *
   * @throws {InvariantError} if one of equal length and id is there already.
   */
  insert(item: QueuedBroadcast): void {
    item.before = undefined;
    item.after = undefined;
    item.height = 1;
    this.#root = insertInto(this.#root, item);
    this.#size += 1;
    if (item.lengthBytes < this.#shortestBytes) this.#shortestBytes = item.lengthBytes;
  }

  /**
   * Removes a rumour. O(log n).
   *
   * @throws {InvariantError} if it is not here.
   */
  remove(item: QueuedBroadcast): void {
    this.#root = removeFrom(this.#root, item);
    this.#size -= 1;
    if (item.lengthBytes === this.#shortestBytes) this.#shortestBytes = -1;
  }

  /** Finds the longest rumour of at most `maxLengthBytes`, and of equally long ones the newest. O(log n). */
  firstWithin(maxLengthBytes: number): QueuedBroadcast | undefined {
    // Often nothing fits into the rest of a packet. This check is faster than a search.
    if (this.#shortestBytes < 0) this.#shortestBytes = this.#last()?.lengthBytes ?? -1;
    if (maxLengthBytes < this.#shortestBytes) return undefined;
    let best: QueuedBroadcast | undefined;
    let node = this.#root;
    while (node !== undefined) {
      if (node.lengthBytes <= maxLengthBytes) {
        best = node;
        node = node.before;
      } else {
        node = node.after;
      }
    }
    return best;
  }

  /**
   * Removes the last `count` in order, the very last one first; all if there are fewer.
   * O(count · log n), and O(n) where that is less.
   */
  removeLast(count: number): QueuedBroadcast[] {
    if (count * REBUILD_FACTOR > this.#size) {
      // If many are removed, it is faster to build a new tree.
      const items = [...this];
      const removed = items.splice(Math.max(0, items.length - count)).reverse();
      this.#root = treeOf(items, 0, items.length);
      this.#size = items.length;
      this.#shortestBytes = -1;
      return removed;
    }
    const removed: QueuedBroadcast[] = [];
    while (removed.length < count) {
      const last = this.#last();
      if (last === undefined) break;
      this.remove(last);
      removed.push(last);
    }
    return removed;
  }

  /** All of them, in order. */
  [Symbol.iterator](): Iterator<QueuedBroadcast> {
    const items: QueuedBroadcast[] = [];
    this.visit((item) => items.push(item) > 0);
    return items.values();
  }

  /** Calls `goesOn` with each of them, in order, until it returns false. */
  visit(goesOn: (item: QueuedBroadcast) => boolean): void {
    visitInOrder(this.#root, goesOn);
  }

  #last(): QueuedBroadcast | undefined {
    let node = this.#root;
    while (node?.after !== undefined) node = node.after;
    return node;
  }
}

/** A new tree is built if more than one in this many rumours is removed. About log₂ of the largest tier. */
const REBUILD_FACTOR = 16;

/** A balanced tree of the items within `[start, end)`, which are in order. */
function treeOf(
  items: readonly QueuedBroadcast[],
  start: number,
  end: number,
): QueuedBroadcast | undefined {
  const middle = (start + end) >>> 1;
  const top = start < end ? items[middle] : undefined;
  if (top === undefined) return undefined;
  top.before = treeOf(items, start, middle);
  top.after = treeOf(items, middle + 1, end);
  setHeight(top);
  return top;
}

/** @returns false if `goesOn` did. */
function visitInOrder(
  node: QueuedBroadcast | undefined,
  goesOn: (item: QueuedBroadcast) => boolean,
): boolean {
  if (node === undefined) return true;
  return visitInOrder(node.before, goesOn) && goesOn(node) && visitInOrder(node.after, goesOn);
}

function precedes(a: QueuedBroadcast, b: QueuedBroadcast): boolean {
  return a.lengthBytes === b.lengthBytes ? a.id > b.id : a.lengthBytes > b.lengthBytes;
}

function heightOf(node: QueuedBroadcast | undefined): number {
  return node === undefined ? 0 : node.height;
}

function insertInto(root: QueuedBroadcast | undefined, item: QueuedBroadcast): QueuedBroadcast {
  if (root === undefined) return item;
  if (root.id === item.id && root.lengthBytes === item.lengthBytes) {
    throw new InvariantError(`two queued broadcasts share the id ${item.id}`);
  }
  if (precedes(item, root)) root.before = insertInto(root.before, item);
  else root.after = insertInto(root.after, item);
  return balanced(root);
}

function removeFrom(
  root: QueuedBroadcast | undefined,
  item: QueuedBroadcast,
): QueuedBroadcast | undefined {
  if (root === undefined) throw new InvariantError(`broadcast ${item.id} is not in its tier`);
  if (root === item) return joined(root.before, root.after);
  if (precedes(item, root)) root.before = removeFrom(root.before, item);
  else root.after = removeFrom(root.after, item);
  return balanced(root);
}

/** Joins the two subtrees of a removed node. */
function joined(
  before: QueuedBroadcast | undefined,
  after: QueuedBroadcast | undefined,
): QueuedBroadcast | undefined {
  if (before === undefined) return after;
  if (after === undefined) return before;
  let top = after;
  while (top.before !== undefined) top = top.before;
  top.after = withoutFirst(after);
  top.before = before;
  return balanced(top);
}

function withoutFirst(root: QueuedBroadcast): QueuedBroadcast | undefined {
  if (root.before === undefined) return root.after;
  root.before = withoutFirst(root.before);
  return balanced(root);
}

/** Restores the AVL bound at a node whose two subtrees keep it and differ by at most two levels. */
function balanced(node: QueuedBroadcast): QueuedBroadcast {
  const { before, after } = node;
  const balanceFactor = heightOf(before) - heightOf(after);
  if (balanceFactor > 1 && before !== undefined) {
    if (heightOf(before.before) < heightOf(before.after)) node.before = rotateLeft(before);
    return rotateRight(node);
  }
  if (balanceFactor < -1 && after !== undefined) {
    if (heightOf(after.after) < heightOf(after.before)) node.after = rotateRight(after);
    return rotateLeft(node);
  }
  setHeight(node);
  return node;
}

function rotateRight(node: QueuedBroadcast): QueuedBroadcast {
  const top = node.before;
  if (top === undefined) throw new InvariantError("rotation without an earlier subtree");
  node.before = top.after;
  top.after = node;
  setHeight(node);
  setHeight(top);
  return top;
}

function rotateLeft(node: QueuedBroadcast): QueuedBroadcast {
  const top = node.after;
  if (top === undefined) throw new InvariantError("rotation without a later subtree");
  node.after = top.before;
  top.before = node;
  setHeight(node);
  setHeight(top);
  return top;
}

function setHeight(node: QueuedBroadcast): void {
  const before = heightOf(node.before);
  const after = heightOf(node.after);
  node.height = (before > after ? before : after) + 1;
}
