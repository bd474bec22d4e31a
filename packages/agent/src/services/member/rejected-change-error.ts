/**
 * The error for a rejected state change, with conversions to the error type that each API promises.
 */
import { type MemberFault, ServiceError, ServiceEntryError } from "@x/services/internal";

/** Holds one error per problem. Its message lists all the problems. */
export class RejectedChangeError extends AggregateError {
  readonly #changeErrors: readonly MemberFault[];

  constructor(faults: readonly MemberFault[]) {
    super(
      faults.map((fault) =>
        "entry" in fault
          ? new ServiceEntryError(fault.message, fault.entry)
          : new RangeError(fault.message),
      ),
      faults.map(({ message }) => message).join("\n"),
    );
    this.#changeErrors = faults;
  }

  /** Runs `call`, converting a rejection to the `RangeError` that `ServiceList` callers expect. */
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
    return new ServiceError(this.#changeErrors[0]?.code ?? "refused", this.message, {
      cause: this,
    });
  }
}
