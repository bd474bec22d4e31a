import { describe, expect, it } from "vitest";
import { extentText, LogBuffer } from "../../src/model/log-buffer.ts";

/** Describes a log of `count` lines, whose times are their indexes. */
function extentOf(count: number, ...gaps: readonly number[]): string {
  const log = new LogBuffer();
  for (let index = 0; index < count; index += 1)
    log.add(`t${index} [INFO] agent: [WARN] text`, gaps.includes(index));
  return extentText(log.newestFirst());
}

describe("extentText", () => {
  it("says where the log begins, also after old lines have been dropped", () => {
    expect(extentOf(0)).toBe("This page has received no log lines yet.");
    expect(extentOf(3)).toContain("only the last 3 lines, from t0.");
    expect(extentOf(1_005)).toContain("only the last 1,000 lines, from t5.");
  });

  it("reports the latest gap between its lines", () => {
    expect(extentOf(9, 2, 6)).toContain("Some may be missing before t6.");
    expect(extentOf(1_005, 5)).not.toContain("missing");
  });
});
