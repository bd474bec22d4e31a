/** Gives an agent its catalogue, and keeps that in a file if the agent has a snapshot. */
import type { SerfReport } from "@x/serf";
import type { LocalSerf } from "@x/serf/node";
import type { SwimReport } from "@x/swim";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { ReadinessTracker } from "../joining/readiness-tracker.ts";
import type { WriteLine } from "../log/line-limit.ts";
import { isPersistentPath } from "../services/member/state-files.ts";
import {
  CatalogueFile,
  cataloguePath,
  readCatalogueFile,
  type SavedCatalogue,
} from "../services/reader/catalogue-file.ts";
import { LocalCatalogue } from "../services/reader/local-catalogue.ts";

/** What a member tells its agent. */
export type MemberReport = SerfReport | SwimReport;

/** The file of an agent, and what it held at the start. */
export interface LoadedCatalogue {
  readonly path: string;
  readonly saved: SavedCatalogue | undefined;
}

/** Never rejects. @returns `undefined` for an agent without a snapshot. */
export async function loadSavedCatalogue(
  { snapshotPath, nodeName }: CompleteAgentConfig,
  log: WriteLine,
): Promise<LoadedCatalogue | undefined> {
  if (!(await isPersistentPath(snapshotPath))) return undefined;
  const path = cataloguePath(snapshotPath);
  return { path, saved: await readCatalogueFile(path, { nodeName, log }) };
}

/** The parts of a running agent that its catalogue follows. */
export interface PersistentCatalogueParts {
  readonly serf: LocalSerf;
  readonly config: CompleteAgentConfig;
  readonly readiness: ReadinessTracker;
  readonly found: LoadedCatalogue | undefined;
  readonly log: WriteLine;
}

/** The catalogue of one agent, with its file. */
export class PersistentCatalogue {
  readonly catalogue: LocalCatalogue;
  readonly #file: CatalogueFile | undefined;

  constructor({ serf, config, readiness, found, log }: PersistentCatalogueParts) {
    const { readyTimeoutMs, reconnectTimeoutMs } = config;
    const catalogue = new LocalCatalogue({
      serf,
      knowledge: () => readiness.knowledge,
      warn: (text) => log("WARN", text),
      readyTimeoutMs,
      reconnectTimeoutMs,
    });
    this.catalogue = catalogue;
    readiness.subscribeKnowledge(() => catalogue.noteKnowledge());
    if (found === undefined) return;
    const file = new CatalogueFile(found.path, {
      parts: () => catalogue.parts(),
      hasFullList: () => catalogue.hasFullList,
      nodeName: config.nodeName,
      log,
    });
    this.#file = file;
    // An agent that has left its cluster, and has no way back, begins a new one.
    catalogue.startTracking(readiness.readiness.isToldWhereToJoin ? found.saved : undefined, () =>
      file.noteChange(),
    );
  }

  handleReport(report: MemberReport): void {
    if (report.kind === "stranger-left") this.catalogue.noteLeft(report.name);
  }

  async close(): Promise<void> {
    this.catalogue.close();
    await this.#file?.close();
  }
}
