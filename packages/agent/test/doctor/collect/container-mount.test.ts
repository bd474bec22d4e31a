import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { isReadOnlyContainerMount } from "../../../src/doctor/collect/container-mount.ts";

const POD = "HOME=/\0KUBERNETES_SERVICE_HOST=10.96.0.1\0";

describe.skipIf(process.platform !== "linux")("a read-only container mount", () => {
  it.each([
    ["a Secret in a pod", true, POD, "ro,relatime", []],
    ["a Docker volume", true, "", "ro", [".dockerenv"]],
    ["a Podman volume", true, "", "ro", ["run/.containerenv"]],
    ["a writable mount in a pod", false, POD, "rw,relatime", []],
    ["a read-only mount on a host", false, "", "ro", []],
    ["ProtectSystem in a container", false, "INVOCATION_ID=1f\0", "ro", [".dockerenv"]],
  ])("%s: %s", async (_, expected, environ, flags, markers) => {
    const proc = mkdtempSync(join(tmpdir(), "proc-"));
    onTestFinished(() => rmSync(proc, { recursive: true }));
    mkdirSync(join(proc, "root/run"), { recursive: true });
    for (const file of ["keyring", ...markers]) writeFileSync(join(proc, "root", file), "");
    writeFileSync(join(proc, "environ"), environ);
    const mounts = readFileSync("/proc/self/mountinfo", "utf8");
    const changed = mounts.replaceAll(/^((?:\S+ ){5})\S+/gm, `$1${flags}`);
    writeFileSync(join(proc, "mountinfo"), `999999 1 0:1 / /other ro - tmpfs tmpfs ro\n${changed}`);

    expect(await isReadOnlyContainerMount(proc, "/keyring")).toBe(expected);
  });
});
