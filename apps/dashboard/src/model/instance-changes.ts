/**
 * Diffs consecutive service lists to show deployments in the timeline. Member events cannot be used
 * for this, because they carry only the member's tags, and tags do not contain instance IDs.
 */
import { type ServiceJson, shownState } from "@x/serf/services";
import type { MemberActivity } from "../source/cluster-source.ts";
import { instanceLabel, type InstanceView } from "./services.ts";
import { numberText } from "./format-time.ts";

/** Maximum number of instances listed per member in a timeline entry. */
const NAMED_LIMIT = 4;

/**
 * A change to one service instance. The kind is `instances-changed` if the instance was added,
 * removed or moved, or if its drain started or ended. It is `member-update` if the instance's
 * health changed.
 */
interface Change {
  readonly kind: "instances-changed" | "member-update";
  readonly member: string;
  readonly text: string;
}

/**
 * Diffs two service lists and returns the differences as timeline events. Members with identical
 * changes are grouped into one event.
 */
export function instanceChanges(
  before: readonly ServiceJson[],
  after: readonly ServiceJson[],
  atMs: number,
): readonly MemberActivity[] {
  const [old, now] = [instancesOnlyIn(before, after), instancesOnlyIn(after, before)];
  const changes = [...new Set([...now.keys(), ...old.keys()])].flatMap(
    (key) => changeOf(old.get(key), now.get(key)) ?? [],
  );
  const ofMembers = grouped(changes, ({ kind, member }) => [kind, member]).map((memberChanges) => {
    const texts = memberChanges.slice(0, NAMED_LIMIT).map(({ text }) => text);
    const restCount = memberChanges.length - texts.length;
    const rest = restCount > 0 ? ` and ${numberText(restCount)} more` : "";
    return { ...memberChanges[0], text: texts.join(", ") + rest };
  });
  return grouped(ofMembers, ({ kind, text }) => [kind, text]).map((alike) => ({
    kind: alike[0].kind,
    atMs,
    names: alike.map(({ member }) => member),
    detail: alike[0].text,
  }));
}

/**
 * Describes how an instance differs between two service lists. Changes caused by its member
 * failing, leaving or rejoining are ignored, because the timeline already has member events for
 * those.
 */
function changeOf(
  old: InstanceView | undefined,
  now: InstanceView | undefined,
): Change | undefined {
  const instance = now ?? old;
  if (instance === undefined || isAway(old) || isAway(now)) return undefined;
  const label = instanceLabel(instance);
  const operation = (text: string): Change => ({
    kind: "instances-changed",
    member: instance.name,
    text,
  });
  if (now === undefined) return operation(`removed ${label}`);
  const state = shownState(now);
  const unlessPassing = state === "passing" ? "" : `, which is ${state}`;
  if (old === undefined) return operation(`added ${label}${unlessPassing}`);
  if (old.address !== now.address)
    return operation(`moved ${label} to ${now.address}${unlessPassing}`);
  if (state === shownState(old)) return undefined;
  if (state === "draining") return operation(`drained ${label}`);
  if (old.state === "draining") return operation(`ended the drain of ${label}${unlessPassing}`);
  return { kind: "member-update", member: now.name, text: `${label} is ${state}` };
}

function isAway(instance: InstanceView | undefined): boolean {
  return instance?.state === "failed" || instance?.state === "left";
}

/** Indexes instances by key. Objects that are also in `others` are unchanged, and are skipped. */
function instancesOnlyIn(
  services: readonly ServiceJson[],
  others: readonly ServiceJson[],
): ReadonlyMap<string, InstanceView> {
  const unchanged = new Set(others.flatMap(({ instances }) => instances));
  return new Map(
    services.flatMap(({ name: service, instances }) =>
      instances
        .filter((each) => !unchanged.has(each))
        .map((each) => [JSON.stringify([service, each.name, each.id]), { ...each, service }]),
    ),
  );
}

function grouped(
  changes: readonly Change[],
  keyOf: (change: Change) => readonly string[],
): readonly [Change, ...Change[]][] {
  const groups = new Map<string, [Change, ...Change[]]>();
  for (const change of changes) {
    const key = JSON.stringify(keyOf(change));
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [change]);
    else group.push(change);
  }
  return [...groups.values()];
}
