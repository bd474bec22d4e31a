import type { ReportLevel } from "@x/swim";
import type { SnapshotReport } from "./snapshot-file.ts";
import type { SnapshotRecoveryReport } from "./start-options.ts";

/** Returns the log level of a report about the snapshot file. */
export function snapshotReportLevel({
  kind,
}: SnapshotReport | SnapshotRecoveryReport): ReportLevel {
  if (kind.endsWith("failed")) return "error";
  return kind === "delivered-unwritten" || kind === "line-skipped" ? "warn" : "info";
}
