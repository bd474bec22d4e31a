type Condition = () => boolean | Promise<boolean>;

/** How long anything may take before a test gives up; generous, since the machine may be busy. */
export const waitTimeoutMs: number;

/** Whether this machine has the address ::1. Skip a test that is specifically about IPv6 if it does not. */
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

/** A port that is free for TCP and UDP on 127.0.0.1. No other caller gets it while this process runs. */
export function freePort(): Promise<number>;

/** Polls until the condition holds. @throws {Error} naming what was waited for, or else quoting the condition. */
export function until(what: string, holds: Condition, withinMs?: number): Promise<void>;
export function until(holds: Condition, withinMs?: number): Promise<void>;
