type Condition = () => boolean | Promise<boolean>;

/** Default timeout for waits in tests. It is generous because the machine may be busy. */
export const waitTimeoutMs: number;

/** Whether this machine has the address ::1. Use it to skip IPv6-specific tests. */
export const hasIpv6: boolean;

/** The loopback interface. Its address is IPv6 where possible, because most other tests cover IPv4. */
export const loopback: {
  /** `lo` on Linux, `lo0` on macOS. */
  readonly interfaceName: string;
  /** `::1`, or `127.0.0.1` on a machine without IPv6. */
  readonly address: string;
  /** The address as written before `:port`, with brackets for IPv6. */
  readonly host: string;
};

/** Returns a free TCP and UDP port on 127.0.0.1, reserved until this process exits. */
export function freePort(): Promise<number>;

/**
 * Polls until the condition holds.
 *
 * @throws {Error} on timeout. The message includes `what`, or else the condition's source code.
 */
export function until(what: string, holds: Condition, withinMs?: number): Promise<void>;
export function until(holds: Condition, withinMs?: number): Promise<void>;
