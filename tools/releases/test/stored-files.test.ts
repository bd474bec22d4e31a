/**
 * Starts an agent on the files that each release has stored. `stored-files` has one set for each
 * distinct form, exactly as an agent of that release wrote it. The keys are test values.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { followServices } from "@x/agent/services";
import { startNode } from "@x/gateway/node";
import { describe, expect, it, onTestFinished, vi } from "vitest";

const STORED = join(import.meta.dirname, "..", "stored-files");
const KEYS = ["AAECAwQFBgcICQoLDA0ODw==", "EBESExQVFhcYGRobHB0eHw=="];
const OWNER = { owner: "Åsa" };
const OTHER = "other 127.0.0.1:33003";
const GONE = "gone 127.0.0.1:33005";
const WEB_2 = "web-2.example.com 127.0.0.1:33003";
const OLD_VERSION = { reason: "old version", account: "root" };

const VAULT = {
  service: "vault.eu",
  id: "vault:8200",
  port: 8200,
  serviceTags: ["active"],
  meta: OWNER,
  taggedAddresses: { lan: { address: "127.0.0.1", port: 8200 } },
  checks: [{ id: "sealed", name: "Sealed", kind: "ttl", state: "passing" }],
};
const WITH_CATALOGUE = {
  members: [OTHER],
  tags: OWNER,
  instances: [VAULT],
  drains: [{ id: "vault:8200", ...OLD_VERSION, sinceMs: 1_798_347_391_522 }],
  remembered: [{ id: "shop-1", port: 33_010, serviceTags: ["remembered"], meta: OWNER }],
};
const WITH_FAILED_MEMBER = {
  ...WITH_CATALOGUE,
  members: [GONE, OTHER],
  tags: { ...OWNER, zone: "a" },
  instances: [VAULT, { id: "extra", port: 9, checks: [{ kind: "tcp" }] }],
};

/** For each set: the agent's name, a time just after it stopped, and what the files hold. */
const SETS = {
  "0.1.0-1": {
    name: "a",
    date: "2026-12-26T15:00Z",
    holds: {
      members: ["b 127.0.0.1:33003"],
      tags: { ...OWNER, port: "8080", role: "web" },
      keys: [],
      primaryKeys: [],
    },
  },
  "0.1.0-2": {
    name: "n0",
    date: "2026-12-26T15:00Z",
    holds: { members: [GONE, WEB_2], tags: { ...OWNER, role: "web" } },
  },
  "0.1.0-3": {
    name: "n0",
    date: "2026-12-26T15:00Z",
    holds: { members: [WEB_2], tags: { ...OWNER, role: "web" }, drains: [{ reason: "new disk" }] },
  },
  "0.1.0-4": {
    name: "n3",
    date: "2026-12-26T15:00Z",
    holds: {
      members: [OTHER],
      tags: OWNER,
      instances: [
        { service: "web", id: "blue", port: 8081, serviceTags: ["v1"], meta: OWNER },
        { service: "web", id: "green", port: 8082 },
        { service: "backup", checks: [{ kind: "ttl", state: "passing" }] },
      ],
      drains: [{ id: "blue", ...OLD_VERSION, sinceMs: 1_798_296_891_464 }],
    },
  },
  "0.1.0-5": { name: "n4", date: "2026-12-27T05:00Z", holds: WITH_CATALOGUE },
  "0.1.0-6": { name: "n5", date: "2026-12-28T07:46Z", holds: WITH_CATALOGUE },
  "0.1.0-7": { name: "n6", date: "2026-12-29T01:25Z", holds: WITH_FAILED_MEMBER },
  "0.6.0": { name: "n17", date: "2027-01-04T21:35Z", holds: WITH_FAILED_MEMBER },
  "0.7.0": { name: "n18", date: "2027-01-05T15:12Z", holds: WITH_FAILED_MEMBER },
  "0.8.0": { name: "n19", date: "2027-01-08T15:13Z", holds: WITH_FAILED_MEMBER },
  "0.9.0": { name: "n20", date: "2027-01-10T03:28Z", holds: WITH_FAILED_MEMBER },
};

/** Starts an agent on a copy of a set. Heartbeats and remembered members expire, so it sets the date. */
async function startOn(
  release: keyof typeof SETS,
  files: (path: (name: string) => string) => object,
) {
  const directory = mkdtempSync(join(tmpdir(), "stored-files-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(join(STORED, release), directory, { recursive: true });
  vi.useFakeTimers({ toFake: ["Date"], now: new Date(SETS[release].date) });
  onTestFinished(() => void vi.useRealTimers());
  const node = await startNode({
    config: {
      nodeName: SETS[release].name,
      bind: "127.0.0.1:0",
      rpcAddress: "127.0.0.1:0",
      // Another test's agent may listen on a port that the snapshot lists.
      label: "stored-files",
      readyTimeoutMs: 1,
      logLevel: "ERR",
      ...files((name) => join(directory, name)),
    },
  });
  onTestFinished(() => node.close());
  return node;
}

describe("the files that a release has stored", () => {
  const releases = Object.keys(SETS) as (keyof typeof SETS)[];

  it("are all tested", () => {
    expect(readdirSync(STORED).toSorted()).toEqual(releases);
  });

  it.each(releases)("open completely: %s", async (release) => {
    const { agent, serf } = await startOn(release, (path) => ({
      snapshotPath: path("a.snap"),
      tagsFile: path("tags.json"),
      keyringFile: existsSync(path("ring.json")) ? path("ring.json") : "",
    }));
    const client = await connectRpc({ address: agent.rpcAddress ?? "" });
    onTestFinished(() => client.close());
    const catalogue = await followServices(client, { makesTries: false, waitMs: 0 });
    onTestFinished(() => catalogue.close());
    const keyring = serf.isEncrypted ? await serf.keys.list() : undefined;
    const { tags, ...expected } = SETS[release].holds;

    expect({
      members: serf.missingMembers.map(({ name, address }) => `${name} ${address}`).toSorted(),
      eventTime: serf.stats()["event_time"],
      keys: [...(keyring?.keys.keys() ?? [])].toSorted(),
      primaryKeys: [...(keyring?.primaryKeys?.keys() ?? [])],
      ...(await agent.services.list()),
      remembered: catalogue.service("shop")?.instances ?? [],
    }).toMatchObject({
      eventTime: "2",
      keys: KEYS,
      primaryKeys: [KEYS[0]],
      instances: [],
      drains: [],
      remembered: [],
      ...expected,
    });
    expect(serf.localMember.tags).toMatchObject(tags);
  });

  it("include a drain file, which needs no tags file", async () => {
    const { agent } = await startOn("0.1.0-3", (path) => ({ snapshotPath: path("b.snap") }));

    expect((await agent.services.list()).drains).toMatchObject([{ reason: "old rack" }]);
  });
});
