/** The median and range of a set of samples. */
interface Summary {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Returns the median, minimum and maximum of the samples.
 *
 * @throws {RangeError} if `values` is empty, so that missing data is never shown as a result.
 */
export function summarize(values: readonly number[]): Summary {
  const sorted = values.toSorted((left, right) => left - right);
  const at = (index: number): number => {
    const value = sorted.at(index);
    if (value === undefined) throw new RangeError("nothing was measured");
    return value;
  };
  const middle = (sorted.length - 1) / 2;
  return { median: (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2, min: at(0), max: at(-1) };
}
