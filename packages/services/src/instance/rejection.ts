/**
 * Describes invalid input without quoting it. An error's message goes back to the sender and may
 * quote the input, but any part of that input can be a misplaced secret, so logs use this instead.
 */

/** Why a definition was rejected. Build it only from constants, never from the input. */
export interface Rejection {
  /** The canonical key of the invalid field, if the problem concerns a single field. */
  readonly field?: string | undefined;
  /** Continues the field's name, as in "must be a string". Without a field, it is a full clause. */
  readonly reason: string;
}

/** A validation error in both of its forms. */
export interface Violation {
  readonly message: string;
  readonly rejection: Rejection;
}

/** Formats a rejection, as in `'port' must be an integer`. */
export function rejectionText({ field, reason }: Rejection): string {
  return field === undefined ? reason : `'${field}' ${reason}`;
}

/** @param message - a more detailed text for the sender, which may quote the input. */
export function violation(
  rejection: Rejection,
  message: string = rejectionText(rejection),
): Violation {
  return { message, rejection };
}

/** A violation as an exception. */
export class ViolationError extends RangeError implements Violation {
  readonly rejection: Rejection;

  constructor(
    rejection: Rejection,
    message: string = rejectionText(rejection),
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.rejection = rejection;
  }
}
