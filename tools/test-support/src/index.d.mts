type Condition = () => boolean | Promise<boolean>;

/** How long anything may take before a test gives up; generous, since the machine may be busy. */
export const patienceMs: number;

/** A port that is free for TCP and UDP on 127.0.0.1. No other caller gets it while this process runs. */
export function freePort(): Promise<number>;

/** Polls until the condition holds. @throws {Error} naming what was waited for, or else quoting the condition. */
export function until(what: string, holds: Condition, withinMs?: number): Promise<void>;
export function until(holds: Condition, withinMs?: number): Promise<void>;
