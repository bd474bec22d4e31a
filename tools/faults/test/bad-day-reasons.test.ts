import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { filledPage, root } from "../../bench/src/pages.ts";
import { BAD_DAY_PAGE, badDayReasons } from "../src/bad-day/bad-day-reasons.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

/** Each row is given as its cells for ours, HashiCorp's and Consul. */
function pageWith({
  gone = "2.2 | 5.6 | 6.0",
  found = "0.4 | | never",
  service = "1.2 | 0.5 | 0.2",
}): string {
  return `
| figure | ours | HashiCorp's | Consul |
| dead service gone from DNS, defaults (s) | ${service} |
| dead machine gone from DNS (s) | ${gone} |
| meanwhile, that service found by Traefik (s) | ${found} |

Measured with Consul v1.7.3.`;
}

describe("the README's reasons", () => {
  it("have the figures of fault-injection.md (npm run faults -- --report)", async () => {
    const blocks = { "bad-day": badDayReasons(read(BAD_DAY_PAGE)) };

    expect(read("README.md")).toBe(await filledPage("README.md", blocks));
  });

  it("show the ranges of several runs, and the version of Consul", () => {
    const text = badDayReasons(pageWith({ gone: "1.9 to 2.4 | 5.6 | 5.5 to 7" }));

    expect(text).toContain("after 1.9 to 2.4 s. With Consul v1.7.3 that takes 5.5 to 7 s");
  });

  it("give the figure in which Consul is better too", () => {
    expect(badDayReasons(pageWith({}))).toContain("after 1.2 s, against Consul's 0.2 s");
  });

  it.each([
    [{ service: "0.1 | 0.5 | 0.2" }, "a dead service was gone after 0.1"],
    [{ gone: "2 to 6.5 | 5.6 | 6 to 7" }, "gone after 2 to 6.5, with Consul 6 to 7"],
    [{ gone: "never | 5.6 | 6.0" }, "gone after never"],
    [{ found: "0.4 to never | | never" }, "found after 0.4 to never"],
    [{ found: "0.4 | | 3" }, "with Consul 3"],
    [{ gone: "2.2 | 5.6 |" }, 'lacks "dead machine gone from DNS (s)"'],
  ])("are refused for the figures %j", (figures, message) => {
    expect(() => badDayReasons(pageWith(figures))).toThrow(message);
  });
});
