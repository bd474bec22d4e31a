/**
 * `@x/agent/line-limit`: deprecated exports, kept for backwards compatibility. Our own packages use
 * `@x/agent/internal`.
 *
 * @packageDocumentation
 */
export {
  /** @deprecated Use `AgentLog` of `@x/agent`. */
  LineLimit,
  /** @deprecated Use `AgentLog` of `@x/agent`. */
  LINE_LIMIT,
  /** @deprecated Use `AgentLog` of `@x/agent`. */
  LINE_WINDOW_MS,
  /** @deprecated Use `AgentLog` of `@x/agent`. */
  limitLines,
  /** @deprecated Use `AgentLog` of `@x/agent`. */
  type WriteLine,
} from "../log/line-limit.ts";
