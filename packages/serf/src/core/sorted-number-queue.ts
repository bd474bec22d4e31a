/** Numbers in ascending order, which mostly come at the end and go at the start. Both take constant time. */
export class SortedNumberQueue {
  #numbers: number[] = [];
  /** The places before this one are free. */
  #start = 0;

  get lowest(): number | undefined {
    return this.#numbers[this.#start];
  }

  /** @param number - not in the line yet. */
  add(number: number): void {
    if (number > (this.#numbers.at(-1) ?? -Infinity)) this.#numbers.push(number);
    else this.#numbers.splice(this.#lowerBound(number), 0, number);
  }

  /** Removes the numbers below this one. */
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

  /** The place of the first number that is not below this one. */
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
