import { describe, expect, it } from "vitest";
import type { Host } from "../../../src/doctor/facts/doctor-facts.ts";
import { brief, find, onlyB } from "../../support/doctor-fixtures.ts";

const host: Host = { isLinux: true, pid: 7, userId: 99, unwritable: [], unchecked: [] };

describe("the doctor's remedy", () => {
  it.each([
    ["denied", "chown 99 /proc/7/root/data && chmod u+w /proc/7/root/data"],
    ["no-file", "ls -ld /proc/7/root/data"],
    ["full", "df -h /proc/7/root/data"],
    ["read-only", "findmnt --task 7 --target /data"],
  ] as const)(
    "matches the write error '%s', and also covers the files next to the snapshot",
    (kind, command) => {
      const unwritable = [{ kind, path: "/data/snapshot", place: "/data", text: "error" }];
      const fileErrors = {
        unwritten: [{ path: "/data/snapshot.drain", errorMessage: "error" }],
        quarantined: [],
      };

      expect(brief({ host: { ...host, unwritable }, stateFileErrors: fileErrors })).toEqual([
        `file-not-writable a: ${command}`,
      ]);
    },
  );

  it("inspects the directory of an unwritten file, which may not exist", () => {
    const unwritten = [{ path: "/data/snapshot.drain", errorMessage: "no space left on device" }];

    expect(brief({ host, stateFileErrors: { unwritten, quarantined: [] } })).toEqual([
      "file-not-writable a: ls -la /data && df -h /data && df -i /data",
    ]);
  });

  it("finds a relative path in the agent's working directory", () => {
    const certificate = { path: "cert.pem", startMs: 0, endMs: 1 };
    const stateFileErrors = { unwritten: [], quarantined: ["tags.damaged"] };

    expect(brief({ host: { ...host, certificate }, stateFileErrors })).toEqual([
      "certificate a: openssl x509 -noout -dates -in /proc/7/cwd/cert.pem",
      "damaged-file a: rm /proc/7/cwd/tags.damaged",
    ]);
  });

  it("raises the limits on open files and on the neighbour table", () => {
    const limits = {
      openFiles: { count: 900, limit: 1_024 },
      neighbours: { name: "gc_thresh3", limit: 2 },
    };

    expect(brief({ host: { ...host, ...limits } })).toEqual([
      "system-limit a: prlimit --pid 7 --nofile=4096",
      "system-limit a: sysctl -w gc_thresh3=16",
    ]);
  });

  it.each([
    [
      "resumes a paused agent",
      { paths: onlyB({ udp: "lost", tcp: "silent" }) },
      /^kill -CONT .*:7946/,
    ],
    ["corrects a label", { paths: onlyB({ udp: "lost", refusal: "label" }) }, /-label=LABEL/],
    ["persists changed keys", { unsavedKeyHolders: ["b"] }, /-keyring-file=FILE/],
    [
      "removes a member's key if the cluster is unencrypted",
      { isEncrypted: false, paths: onlyB({ udp: "lost", refusal: "key" }) },
      /without encrypt_key/,
    ],
  ])("%s", (_, facts, fix) => {
    expect(find(facts)).toMatchObject([{ member: "b", fix: expect.stringMatching(fix) as string }]);
  });
});
