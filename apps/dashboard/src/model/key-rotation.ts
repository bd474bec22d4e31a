/**
 * Replaces the encryption key of the cluster, so that no member loses its connection.
 *
 * There are three steps: all members get the new key, all use it for encryption, and the old keys
 * are removed. After each step all members must have succeeded. Otherwise the rotation stops, and
 * the cluster continues to work, because members can read messages with all their keys.
 */
import type { ClusterSource, KeyChange, KeyResult } from "../source/cluster-source.ts";
import { countText } from "./format-time.ts";

export type StepState = "waiting" | "running" | "done" | "stopped";

export interface RotationStep {
  readonly change: KeyChange;
  readonly state: StepState;
}

export interface Rotation {
  readonly steps: readonly RotationStep[];
  /** Why the rotation has stopped, and what to do; absent if there is no problem. */
  readonly fault?: string;
  /** The messages of members at the step that failed, by name. */
  readonly messages?: Readonly<Record<string, string>>;
}

const CHANGES: readonly KeyChange[] = ["install", "use", "remove"];

/** How often members that do not answer are asked. */
const ASK_LIMIT = 3;

export const newRotation: Rotation = {
  steps: CHANGES.map((change) => ({ change, state: "waiting" })),
};

/**
 * Carries out the remaining steps. To continue after a stop, call it again with the last state.
 *
 * @param told - called with each new state.
 */
export async function rotateKey(
  source: ClusterSource,
  keys: { readonly newKey: string; readonly oldKeys: readonly string[] },
  from: Rotation,
  told: (rotation: Rotation) => void,
): Promise<void> {
  let { steps } = from;
  const tell = (change: KeyChange, state: StepState, more: Partial<Rotation> = {}): void => {
    steps = steps.map((step) => (step.change === change ? { change, state } : step));
    told({ steps, ...more });
  };
  for (const { change, state } of from.steps) {
    if (state === "done") continue;
    tell(change, "running");
    const stopped = await runStep(source, change, keys);
    if (stopped !== undefined) {
      tell(change, "stopped", stopped);
      return;
    }
    tell(change, "done");
  }
}

/** Asks again if answers are missing. Repeating a step has no further effect. */
async function askPatiently(ask: () => Promise<KeyResult>): Promise<KeyResult> {
  let result = await ask();
  for (let count = 1; count < ASK_LIMIT; count += 1) {
    const { errorCount, memberCount, responseCount } = result;
    if (errorCount > 0 || responseCount >= memberCount) return result;
    result = await ask();
  }
  return result;
}

type Stop = Pick<Rotation, "fault" | "messages">;

async function runStep(
  source: ClusterSource,
  change: KeyChange,
  { newKey, oldKeys }: { readonly newKey: string; readonly oldKeys: readonly string[] },
): Promise<Stop | undefined> {
  try {
    for (const key of change === "remove" ? oldKeys : [newKey]) {
      const stop = stopFor(await askPatiently(() => source.changeKey(change, key)));
      if (stop !== undefined) return stop;
    }
    if (change === "remove") return undefined;
    return missingKey(await askPatiently(() => source.listKeys()), change, newKey);
  } catch (error) {
    return { fault: error instanceof Error ? error.message : String(error) };
  }
}

function stopFor({
  error,
  errorCount,
  memberCount,
  messages,
  responseCount,
}: KeyResult): Stop | undefined {
  if (error === undefined) return undefined;
  const silent = memberCount - responseCount;
  const fault =
    errorCount > 0
      ? `${countText(errorCount, "member")} returned an error`
      : silent > 0
        ? `${countText(silent, "member")} did not respond`
        : error;
  return { fault: `${fault}.`, messages };
}

/** Checks that all members really have the key, whatever they have answered. */
function missingKey(listed: KeyResult, change: KeyChange, key: string): Stop | undefined {
  const stop = stopFor(listed);
  if (stop !== undefined) return stop;
  const holders = (change === "use" ? listed.primaryKeys : undefined) ?? listed.keys;
  const without = listed.memberCount - (holders[key] ?? 0);
  if (without <= 0) return undefined;
  const verb = change === "use" ? "not encrypt with the new key yet" : "not have the new key";
  return { fault: `${countText(without, "member")} ${without === 1 ? "does" : "do"} ${verb}.` };
}

/** A random key for AES-256, as from `serf keygen`. */
export function generateKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  return btoa(String.fromCharCode(...bytes));
}

/** Whether a text is a valid key: base64 of 16, 24 or 32 bytes. */
export function isKey(text: string): boolean {
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text) || text.length % 4 !== 0) return false;
  return [16, 24, 32].includes(atob(text).length);
}
