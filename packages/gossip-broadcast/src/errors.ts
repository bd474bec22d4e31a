/** The error type of the broadcast queue. */

/**
 * Thrown when an internal invariant of the queue is violated. This is a bug in this package. Please
 * report it.
 */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}
