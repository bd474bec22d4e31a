import { describe, expect, it } from "vitest";
import { isKey, newRotation, rotateKey, type Rotation } from "../../src/model/key-rotation.ts";
import type { ClusterSource, KeyResult } from "../../src/source/cluster-source.ts";

/** A fake cluster of three members. The first key of each keyring is the primary key. */
class KeyCluster implements Pick<ClusterSource, "changeKey" | "listKeys"> {
  readonly rings = [["old"], ["old"], ["old"]];
  readonly calls: string[] = [];
  /** How many of the next key operations will get responses from only two of the three members. */
  lostCount = 0;
  refusal: string | undefined;
  primaryKeys: KeyResult["primaryKeys"];

  changeKey(change: "install" | "use" | "remove", key: string): Promise<KeyResult> {
    this.calls.push(`${change} ${key}`);
    if (this.refusal === change) {
      const messages = { m2: "disk full" };
      return this.#result({ errorCount: 1, messages, error: "1/3 nodes reported failure" });
    }
    for (const ring of this.rings) {
      const rest = ring.filter((each) => each !== key);
      const next = { install: [...rest, key], use: [key, ...rest], remove: rest }[change];
      ring.splice(0, ring.length, ...next);
    }
    return this.#result({});
  }

  listKeys(): Promise<KeyResult> {
    const keys = Object.fromEntries(
      this.rings.flat().map((key) => [key, this.rings.filter((ring) => ring.includes(key)).length]),
    );
    return this.#result({ keys, primaryKeys: this.primaryKeys });
  }

  #result(more: Partial<KeyResult>): Promise<KeyResult> {
    const isLost = this.lostCount > 0;
    if (isLost) this.lostCount -= 1;
    return Promise.resolve({
      memberCount: 3,
      responseCount: isLost ? 2 : 3,
      errorCount: 0,
      keys: {},
      primaryKeys: undefined,
      messages: {},
      ...(isLost && { error: "2/3 nodes reported success" }),
      ...more,
    });
  }
}

async function rotate(cluster: KeyCluster, from: Rotation = newRotation): Promise<Rotation> {
  let last = from;
  const keys = { newKey: "new", oldKeys: ["old"] };
  await rotateKey(cluster as unknown as ClusterSource, keys, from, (rotation) => {
    last = rotation;
  });
  return last;
}

const states = ({ steps }: Rotation): readonly string[] => steps.map(({ state }) => state);

describe("rotateKey", () => {
  it("installs the new key, makes it primary and removes the old key, in that order", async () => {
    const cluster = new KeyCluster();

    expect(states(await rotate(cluster))).toEqual(["done", "done", "done"]);
    expect(cluster.calls).toEqual(["install new", "use new", "remove old"]);
    expect(cluster.rings).toEqual([["new"], ["new"], ["new"]]);
  });

  it("stops on a member's error, reports the member and can resume", async () => {
    const cluster = new KeyCluster();
    cluster.refusal = "use";
    const stopped = await rotate(cluster);

    expect(states(stopped)).toEqual(["done", "stopped", "waiting"]);
    expect(stopped.fault).toBe("1 member returned an error.");
    expect(stopped.messages).toEqual({ m2: "disk full" });
    expect(cluster.rings[0]).toContain("old");

    cluster.refusal = undefined;
    expect(states(await rotate(cluster, stopped))).toEqual(["done", "done", "done"]);
  });

  it.each([
    [{ new: 2, old: 1 }, "1 member does not encrypt with the new key yet."],
    // The third member is too old to report its primary key.
    [{ new: 2 }, undefined],
  ])("with the primary keys %j after `use`, reports %j", async (primaryKeys, fault) => {
    const cluster = new KeyCluster();
    cluster.primaryKeys = primaryKeys;

    expect((await rotate(cluster)).fault).toBe(fault);
    expect(cluster.calls.includes("remove old")).toBe(fault === undefined);
  });

  it("retries after a lost response and stops if a member never responds", async () => {
    const lossy = new KeyCluster();
    lossy.lostCount = 2;
    expect(states(await rotate(lossy))).toEqual(["done", "done", "done"]);

    const silent = new KeyCluster();
    silent.lostCount = 99;
    const stopped = await rotate(silent);
    expect(states(stopped)).toEqual(["stopped", "waiting", "waiting"]);
    expect(stopped.fault).toBe("1 member did not respond.");
  });

  it.each([
    ["cg8StVXbQJ0gPvMd9o7yrg==", true],
    ["short", false],
    ["cg8StVXbQJ0gPvMd9o7yrg", false],
    ["", false],
  ])("treats %j as a valid key: %j", (text, expected) => {
    expect(isKey(text)).toBe(expected);
  });
});
