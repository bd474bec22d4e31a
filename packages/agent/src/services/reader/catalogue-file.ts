/**
 * `SNAPSHOT.catalogue`: what an agent remembers of other members across a restart.
 *
 * Its first line is `{"version":1,"savedMs":…,"isWhole":…,"node":…,"sha256":…}`, and each further line has
 * some members with their documents. The hash is that of those lines. A file that is missing, damaged or of
 * another version is no memory, and does no other harm.
 */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { errnoText, refuseSpecialFile, replaceFile } from "@x/serf/node/internal";
import { afterRestart, type Memories } from "@x/services/internal";
import { longDelay } from "@x/swim/internal";
import type { WriteLine } from "../../log/line-limit.ts";
import type { RpcMember } from "../../rpc/client/client-records.ts";
import { withAddressBytes } from "./catalogue-page.ts";
import { membersJson } from "../../formats/json.ts";

const VERSION = 1;
const NEW_FILE_MODE = 0o600;
/** The least time between two writes. A long file waits longer: a millisecond for so many bytes. */
const MIN_WRITE_INTERVAL_MS = 3_000;
const BYTES_PER_MS = 200;
/** The file is also written without a change, so that a step of the system's clock does not age it for long. */
const REFRESH_MS = 300_000;

/** What a start finds. Every member in it is missing. */
export interface SavedCatalogue {
  readonly parts: readonly Memories<RpcMember>[];
  /** Whether it was a complete or remembered list. */
  readonly hasFullList: boolean;
  /** The node name that has written it, if that is another one. Earlier releases wrote none. */
  readonly formerName?: string | undefined;
}

/** The path of the file. */
export function cataloguePath(snapshotPath: string): string {
  return `${snapshotPath}.catalogue`;
}

/** Never rejects. */
export async function readCatalogueFile(
  path: string,
  { nodeName, log }: Pick<CatalogueSource, "nodeName" | "log">,
): Promise<SavedCatalogue | undefined> {
  try {
    await refuseSpecialFile(path);
    const [head = "", ...lines] = (await readFile(path, "utf8")).trim().split(/\r?\n/);
    const { version, savedMs, isWhole, node, sha256 } = parseHeader(head);
    if (version !== VERSION) throw new Error(`the file format is not version ${VERSION}`);
    if (sha256 !== hashOf(lines) || typeof savedMs !== "number")
      throw new Error("the file is corrupt");
    // The clock may have been set back.
    const ageMs = Math.max(0, Date.now() - savedMs);
    const formerName = typeof node === "string" && node !== nodeName ? node : undefined;
    const restart = { ageMs, areInherited: formerName !== undefined };
    const parts = lines.map((line) =>
      afterRestart(withAddressBytes(JSON.parse(line) as Memories<RpcMember>), restart),
    );
    return { parts, hasFullList: isWhole === true, formerName };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT")
      log("WARN", `The agent starts without the services in ${path}: ${errnoText(error)}`);
    return undefined;
  }
}

/** Where the content of the file comes from. */
export interface CatalogueSource {
  /** All members, in parts that each take a moment. */
  readonly parts: () => Iterable<Memories<RpcMember>>;
  readonly hasFullList: () => boolean;
  readonly nodeName: string;
  readonly log: WriteLine;
}

/** Writes the file soon after a change, and repeats a write that has failed. */
export class CatalogueFile {
  readonly #path: string;
  readonly #source: CatalogueSource;
  readonly #closing = new AbortController();
  readonly #ended: Promise<void>;
  #wake: () => void = () => {};
  #isDirty = false;
  #lastError = "";

  constructor(path: string, source: CatalogueSource) {
    this.#path = path;
    this.#source = source;
    this.#ended = this.#writeLoop();
  }

  noteChange(): void {
    this.#isDirty = true;
    this.#wake();
  }

  /** Writes it one last time. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#wake();
    await this.#ended;
  }

  async #writeLoop(): Promise<void> {
    const { signal } = this.#closing;
    for (let isLast = false; !isLast;) {
      if (!this.#isDirty && !signal.aborted) await this.#untilChange();
      isLast = signal.aborted;
      const byteCount = await this.#write();
      await longDelay(Math.max(MIN_WRITE_INTERVAL_MS, byteCount / BYTES_PER_MS), signal);
    }
  }

  #untilChange(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, REFRESH_MS).unref();
      this.#wake = () => resolve(clearTimeout(timer));
    });
  }

  /** @returns about how many bytes it has. */
  async #write(): Promise<number> {
    const { parts, hasFullList, nodeName, log } = this.#source;
    this.#isDirty = false;
    const head = { version: VERSION, savedMs: Date.now(), isWhole: hasFullList(), node: nodeName };
    const lines: string[] = [];
    for (const part of parts()) {
      if (lines.push(membersJson(part)) > 1) await longDelay(1, this.#closing.signal);
    }
    const text = [JSON.stringify({ ...head, sha256: hashOf(lines) }), ...lines].join("\n");
    const fault = await replaceFile(this.#path, text, NEW_FILE_MODE).then(() => "", errnoText);
    if (fault !== "" && fault !== this.#lastError) {
      log("WARN", `Failed to write ${this.#path}: ${fault}. The agent keeps retrying`);
    }
    this.#lastError = fault;
    this.#isDirty ||= fault !== "";
    return text.length;
  }
}

function parseHeader(line: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(line)) as Readonly<Record<string, unknown>>;
  } catch (error) {
    throw new Error("the file is corrupt", { cause: error });
  }
}

function hashOf(lines: readonly string[]): string {
  return lines.reduce((hash, line) => hash.update(line), createHash("sha256")).digest("hex");
}
