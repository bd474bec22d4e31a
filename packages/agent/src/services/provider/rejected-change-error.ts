/**
 * The error for a rejected state change, with conversions to the error type that each API promises.
 */
import { type ValidationError, ServiceEntryError, withRejection } from "@x/services/internal";
import { ServiceError } from "@x/services";

/**
 * Thrown when a change to the member's services or tags is invalid. It holds one error per problem,
 * and its message lists all the problems.
 */
export class RejectedChangeError extends AggregateError {
  readonly #changeErrors: readonly ValidationError[];

  constructor(errors: readonly ValidationError[]) {
    super(
      errors.map((error) =>
        "entry" in error
          ? new ServiceEntryError(error.message, error.entry)
          : new RangeError(error.message),
      ),
      errors.map(({ message }) => message).join("\n"),
    );
    this.#changeErrors = errors;
  }

  /**
   * Runs `call`, converting a `RejectedChangeError` to the `RangeError` that `ServiceList` callers
   * expect.
   */
  static asRangeError<Result>(call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      throw error instanceof RejectedChangeError
        ? new RangeError(error.message, { cause: error })
        : error;
    }
  }

  /** This error as the `ServiceError` that `ServiceCalls` callers expect. */
  get serviceError(): ServiceError {
    const [first] = this.#changeErrors;
    const error = new ServiceError(first?.code ?? "refused", this.message, { cause: this });
    return withRejection(error, first?.rejection);
  }
}
