/** The log levels used by memberlist. */
export type ReportLevel = "debug" | "info" | "warn" | "error";
