/** The faults of a change, as the error that each kind of caller expects. */
import { type MemberFault, ServiceError, ServiceEntryError } from "@x/services/internal";

/** A change has not been applied. It has an error for each fault, and its message has them all. */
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

  /** For the callers of a `ServiceList`. */
  static asRangeError<Result>(call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      throw error instanceof RejectedChangeError
        ? new RangeError(error.message, { cause: error })
        : error;
    }
  }

  /** For the callers of `ServiceCalls`. */
  get serviceError(): ServiceError {
    return new ServiceError(this.#changeErrors[0]?.code ?? "refused", this.message, {
      cause: this,
    });
  }
}
