import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { SystemdNotifier } from "../src/systemd-notify.ts";

describe("SystemdNotifier", () => {
  let directory: string;
  const notifications = (): string[] =>
    readFileSync(join(directory, "said"), "utf8").trim().split("\n");
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "serf-notify-"));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Puts a fake `systemd-notify` on the PATH, with `body` as its shell script. */
  function installFakeNotify(body: string): void {
    const file = join(directory, "systemd-notify");
    writeFileSync(file, `#!/bin/sh\n${body}\n`);
    chmodSync(file, 0o755);
    vi.stubEnv("PATH", `${directory}${delimiter}${process.env["PATH"]}`);
  }

  it("sends notifications in order to NOTIFY_SOCKET, and unsets the variable", async () => {
    installFakeNotify(`echo "$NOTIFY_SOCKET $*" >>"${directory}/said"`);
    const environment: NodeJS.ProcessEnv = { NOTIFY_SOCKET: "/run/notify" };
    const onError = vi.fn<(text: string) => void>();
    const notifier = new SystemdNotifier(environment, onError);

    void notifier.notify("ready");
    void notifier.notify("reloading");
    void notifier.notify("ready");
    await notifier.notify("stopping");

    expect(notifications()).toEqual([
      "/run/notify READY=1",
      expect.stringMatching(/^\/run\/notify RELOADING=1 MONOTONIC_USEC=\d+$/),
      "/run/notify READY=1",
      "/run/notify STOPPING=1",
    ]);
    expect(environment).toEqual({});
    expect(onError).not.toHaveBeenCalled();
  });

  it("reports a failed notification, and still sends later notifications", async () => {
    installFakeNotify(`[ "$1" = READY=1 ] && exit 3; echo "$1" >>"${directory}/said"`);
    const onError = vi.fn<(text: string) => void>();
    const notifier = new SystemdNotifier({ NOTIFY_SOCKET: "/run/notify" }, onError);

    await notifier.notify("ready");
    await notifier.notify("stopping");

    expect(onError.mock.calls).toEqual([
      ["Failed to send READY=1 to systemd: systemd-notify exited with 3"],
    ]);
    expect(notifications()).toEqual(["STOPPING=1"]);
  });

  it("does nothing if NOTIFY_SOCKET is unset", async () => {
    const onError = vi.fn<(text: string) => void>();

    await new SystemdNotifier({}, onError).notify("ready");

    expect(onError).not.toHaveBeenCalled();
  });
});
