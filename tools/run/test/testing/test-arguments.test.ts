import { describe, expect, it } from "vitest";
import { routeArguments } from "../../testing/test-arguments.mjs";

const words = (line: string): string[] => line.split(" ").filter(Boolean);

describe.each(["", "--"])("with the separator '%s'", (separator) => {
  it.each([
    ["", "turbo", ""],
    ["--force", "turbo", "--force"],
    ["--check --executable", "turbo", ""],
    ["--filter @x/swim --concurrency 1", "turbo", "--filter @x/swim --concurrency 1"],
    ["--filter=@x/swim -- -t refutes", "turbo", "--filter=@x/swim -- -t refutes"],
    ["probe.test", "vitest", "run probe.test"],
    ["--force probe.test", "vitest", "run probe.test"],
    ["--reporter=dot probe.test", "vitest", "run --reporter=dot probe.test"],
    ["--coverage probe.test", "vitest", "run --coverage probe.test"],
    ["-t refutes", "vitest", "run -t refutes"],
    ["probe.test -- -t refutes", "vitest", "run probe.test -t refutes"],
    ["--watch", "vitest", "watch --watch"],
    ["probe.test -w", "vitest", "watch probe.test -w"],
  ])("'%s' runs %s with '%s'", (line, runner, args) => {
    expect(routeArguments(words(`${separator} ${line}`))).toMatchObject({
      runner,
      args: words(args),
    });
  });

  it("the check script finds a package filter", () => {
    expect(routeArguments(words(`--check ${separator} -F @x/swim`))).toEqual({
      runner: "turbo",
      args: ["-F", "@x/swim"],
      hasFilter: true,
    });
  });
});

it.each(["--filter=@x/swim", "--check"])("rejects %s together with a test title", (flag) => {
  expect(routeArguments([flag, "-t", "refutes"])).toEqual({
    error: expect.stringContaining(`${flag} cannot be combined with -t`),
  });
});
