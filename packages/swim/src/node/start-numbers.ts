/** The numeric startup options that SWIM and Serf members have in common. */
import { parseNumbers } from "../core/option-strings.ts";

const NAMES = ["blockedLimitMs", "eventBufferLimit", "readyTimeoutMs", "retryJoinIntervalMs"];

/** Converts the numeric strings among the options that are not passed to a core. */
export function parseStartNumbers<Options>(options: Options): Options {
  return parseNumbers(options, NAMES);
}
