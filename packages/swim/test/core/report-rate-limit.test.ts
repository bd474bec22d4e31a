import { describe, expect, it } from "vitest";
import { swimReportLevel, type SwimReport } from "@x/swim";
import { rateLimitedReportKinds, ReportLimit } from "../../src/core/report-rate-limit.ts";
import { endpoint, CoreHarness } from "../harness/core-harness.ts";

const REJECTED: SwimReport = {
  kind: "packet-rejected",
  source: endpoint(9),
  code: "malformed",
  message: "rubbish",
};

describe("ReportLimit (wire specification §13.16)", () => {
  it("allows 100 reports of each kind per second and counts the rest", () => {
    const limit = new ReportLimit<SwimReport>(rateLimitedReportKinds);

    const passed = Array.from({ length: 250 }, () => limit.pass(REJECTED, 0)).flat();

    expect(passed.length).toBe(100);
    expect(limit.pass(REJECTED, 1_000)).toEqual([
      { kind: "reports-suppressed", of: "packet-rejected", count: 150 },
      REJECTED,
    ]);
    expect(limit.pass(REJECTED, 1_000)).toEqual([REJECTED]);
  });

  it("logs the suppressed count at the level of the suppressed reports", () => {
    const core = new CoreHarness();
    const accept = (): void => void core.accept(endpoint(9));
    for (let count = 0; count < 150; count += 1) accept();
    core.nowMs += 1_000;
    accept();

    const [suppressed] = core.reportsOf("reports-suppressed");
    expect(suppressed).toMatchObject({ of: "stream-accepted", count: 50, level: "debug" });
    expect(suppressed && swimReportLevel(suppressed)).toBe("debug");
    const older: SwimReport = { kind: "reports-suppressed", of: "stream-accepted", count: 1 };
    expect(swimReportLevel(older)).toBe("warn");
  });

  it("reports a flood at the level of the first report that it dropped", () => {
    let level: "warn" | "debug" = "warn";
    const limit = new ReportLimit<SwimReport>(rateLimitedReportKinds, () => level);
    for (let count = 0; count < 101; count += 1) limit.pass(REJECTED, 0);

    level = "debug";
    limit.pass(REJECTED, 0);

    expect(limit.pass(REJECTED, 1_000)[0]).toMatchObject({ count: 2, level: "warn" });
  });

  it("limits each kind separately and never limits locally caused reports", () => {
    const limit = new ReportLimit<SwimReport>(rateLimitedReportKinds);
    const failed: SwimReport = { kind: "probe-failed", name: "a", endpoint: endpoint(2) };
    for (let count = 0; count < 200; count += 1) limit.pass(REJECTED, 0);

    expect(
      limit.pass({ kind: "answer-withheld", source: endpoint(1), reason: "relay-limit" }, 0),
    ).toHaveLength(1);
    const passed = Array.from({ length: 200 }, () => limit.pass(failed, 0)).flat();
    expect(passed).toHaveLength(200);
  });

  it.each([
    "packet-rejected",
    "stream-accepted",
    "stream-rejected",
    "ping-misaddressed",
    "answer-unexpected",
    "answer-withheld",
    "inbound-queue-full",
    "claim-refused",
    "name-conflict",
    "address-changed",
    "version-mismatch",
    "members-refused",
    "merge-vetoed",
    "push-pull-merged",
    "refuting",
    "health-changed",
    "datagram-failed",
    "broadcast-queue-full",
  ] satisfies SwimReport["kind"][])("rate-limits %s, which non-members can trigger", (kind) => {
    const limit = new ReportLimit<Pick<SwimReport, "kind">>(rateLimitedReportKinds);

    const passed = Array.from({ length: 200 }, () => limit.pass({ kind }, 0)).flat();

    expect(passed).toHaveLength(100);
  });

  it("advances its clock on datagram send failures", () => {
    const core = new CoreHarness();
    const fail = (): void => {
      for (let count = 0; count < 101; count += 1) {
        const failure = { target: endpoint(9), message: "no route" };
        core.call(() => core.swim.handleDatagramFailure(failure, core.nowMs));
      }
    };
    fail();
    core.nowMs += 1_000;
    fail();

    expect(core.reportsOf("datagram-failed").length).toBe(200);
  });

  it("keeps malformed packets from flooding the log", () => {
    const core = new CoreHarness();

    for (let count = 0; count < 1_000; count += 1) {
      const bytes = Uint8Array.of(99, count & 255);
      core.call(() => core.swim.handleDatagram({ bytes, source: endpoint(9) }, core.nowMs));
    }

    expect(core.reportsOf("packet-rejected").length).toBe(100);
  });
});

describe("swimReportLevel", () => {
  it("matches memberlist's log levels", () => {
    expect(swimReportLevel({ kind: "probe-failed", name: "a", endpoint: endpoint(2) })).toBe(
      "info",
    );
    expect(swimReportLevel({ kind: "refuting", claim: "dead", from: "a", incarnation: 2 })).toBe(
      "warn",
    );
    expect(swimReportLevel({ kind: "stream-accepted", remote: endpoint(2) })).toBe("debug");
    expect(swimReportLevel(REJECTED)).toBe("error");
  });
});
