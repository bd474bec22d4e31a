import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import type { CheckState } from "@x/services";
import { listInstances } from "@x/services/internal";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { CheckPorts } from "../../../src/services/checks/running-check.ts";
import {
  LateAddressFollower,
  SEARCH_GAP_MS,
} from "../../../src/services/provider/late-address-follower.ts";
import { newMember, now, ProviderDriver } from "../../../src/services/provider/provider-driver.ts";

const ADVERTISED = "192.0.2.7";
const [OLD_URL, NEW_URL] = ["http://127.0.0.1:80/", `http://${ADVERTISED}:80/`];
const OWN_URL = "http://127.0.0.1:81/";

const listInterfaces = vi.spyOn(os, "networkInterfaces");
syncBuiltinESMExports();

/** The callbacks of the running checks, by URL. These checks open no connection. */
const checks = new Map<string, CheckPorts["onResult"]>();

class ManualCheck {
  readonly firstResult = Promise.resolve();
  readonly close: () => void;

  constructor({ url }: { url: string }, { onResult }: CheckPorts) {
    checks.set(url, onResult);
    this.close = () => void checks.delete(url);
  }
}

let driver: ProviderDriver;
beforeEach(async () => {
  vi.useFakeTimers();
  listInterfaces.mockClear().mockReturnValue({});
  driver = new ProviderDriver(newMember(), {
    log() {},
    onChange: (change) => follower.afterChange(change, ADVERTISED),
    scriptContext: () => ({ environment: {}, secrets: [] }),
    loadChecks: () => ({ RunningCheck: ManualCheck as never, definitionWarnings: async () => [] }),
  });
  const follower = new LateAddressFollower(driver, () => {});
  const services = [
    { name: "web", port: 80, check: { http: "/" } },
    { name: "admin", port: 81, check: { http: OWN_URL } },
  ];
  await driver.declare({ kind: "reload", services, host: "127.0.0.1" });
});
afterEach(() => {
  driver.close();
  vi.useRealTimers();
});

function report(url: string, state: CheckState): void {
  checks.get(url)?.({ state, output: "", isFirst: false });
}

function addAddress(): void {
  listInterfaces.mockReturnValue({ vpn0: [{ address: ADVERTISED } as os.NetworkInterfaceInfo] });
  vi.advanceTimersByTime(SEARCH_GAP_MS);
}

const webState = (): unknown =>
  listInstances(driver.state, now()).find(({ id }) => id === "web")?.state;

describe("LateAddressFollower", () => {
  it.each([
    ["passing", "critical"],
    ["critical", "passing"],
  ] as const)("keeps a %s instance so until its new address is %s", (before, after) => {
    report(OLD_URL, before);
    addAddress();

    report(OLD_URL, before);

    expect(new Set(checks.keys())).toEqual(new Set([OWN_URL, NEW_URL]));
    expect(webState()).toBe(before);
    report(NEW_URL, after);
    expect(webState()).toBe(after);
  });

  it("searches at most once a second, and not at all after the move", () => {
    for (let count = 0; count < 10; count += 1) report(OLD_URL, "passing");
    expect(listInterfaces).toHaveBeenCalledTimes(1);

    addAddress();
    report(OLD_URL, "passing");
    vi.advanceTimersByTime(SEARCH_GAP_MS);
    report(NEW_URL, "passing");

    expect(listInterfaces).toHaveBeenCalledTimes(2);
  });

  it("stays on loopback while the interfaces cannot be listed", () => {
    listInterfaces.mockImplementation(() => {
      throw new Error("too many open files");
    });

    report(OLD_URL, "passing");

    expect(checks.has(OLD_URL)).toBe(true);
  });
});
