/** A sorted queue of numbers, optimised for appending at the end and removing from the front. */
export class SortedNumberQueue {
  #numbers: number[] = [];
  /** The index of the first element that has not been removed. */
  #start = 0;

  get lowest(): number | undefined {
    return this.#numbers[this.#start];
  }

  /** Inserts a number, which must not be in the queue already. */
  add(number: number): void {
    if (number > (this.#numbers.at(-1) ?? -Infinity)) this.#numbers.push(number);
    else this.#numbers.splice(this.#lowerBound(number), 0, number);
  }

  /** Removes all elements less than `number`. */
  dropBelow(number: number): void {
    this.#start = this.#lowerBound(number);
    if (2 * this.#start < this.#numbers.length) return;
    this.#numbers = this.#numbers.slice(this.#start);
    this.#start = 0;
  }

  *[Symbol.iterator](): Generator<number> {
    for (let index = this.#start; index < this.#numbers.length; index += 1) {
      yield this.#numbers[index] as number;
    }
  }

  /** Binary search for the index of the first element that is at least `number`. */
  #lowerBound(number: number): number {
    let [low, high] = [this.#start, this.#numbers.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#numbers[middle] as number) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
