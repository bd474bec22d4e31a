import { describe, expect, it, vi } from "vitest";
import { AgentLog, GATED_LINE_LIMIT } from "../../src/log/agent-log.ts";
import { formatSyslogLine, facilityNumber } from "../../src/log/syslog.ts";
import { LogRing } from "../../src/log/log-ring-buffer.ts";

const time = new Date(2026, 10, 23, 21, 2, 54);

function terminalLog(format: "text" | "json" = "text"): { log: AgentLog; shown: string[] } {
  const shown: string[] = [];
  const log = new AgentLog({
    level: "INFO",
    format,
    writeTerminal: (text) => shown.push(text),
    now: () => time,
  });
  return { log, shown };
}

describe("AgentLog (agent specification §3, §4)", () => {
  it("truncates a very long message, and gives its length", () => {
    const { log } = terminalLog();

    log.log("INFO", "agent", "x".repeat(1_000_000));

    const [entry] = log.ring.entries();
    expect(entry?.line.length).toBeLessThan(40_000);
    expect(entry?.line).toContain("1000000");
  });

  it("warns once about each destination that throws, and still serves the others", () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const failing = (name: string) => (): never => {
      throw new Error(name);
    };
    const writeTerminal = failing("terminal");
    const log = new AgentLog({ level: "INFO", format: "text", writeTerminal, now: () => time });
    const seen: string[] = [];
    log.ring.subscribe(failing("monitor"));
    log.ring.subscribe(({ level }) => seen.push(level));
    log.addSink({ write: failing("write"), close: failing("close") });
    log.addSink({ write: ({ text }) => seen.push(text), close: () => seen.push("closed") });

    log.log("INFO", "agent", "first");
    log.openGate();
    log.log("WARN", "agent", "second");
    log.close();

    expect(seen).toEqual(["INFO", "first", "WARN", "second", "closed"]);
    expect(warned.mock.calls).toEqual(
      ["monitor", "write", "terminal", "close"].map((name) => [
        expect.stringContaining(name),
        { code: "LOGGER_FAILED" },
      ]),
    );
  });

  it("formats a line only if it is read", () => {
    const { log } = terminalLog();
    let formatCount = 0;
    const text = (): string => `asked ${(formatCount += 1)}`;

    log.log("DEBUG", "agent", text);
    const countBeforeRead = formatCount;
    const [entry] = log.ring.entries();
    const lines = [entry?.line, entry?.line];

    expect(countBeforeRead).toBe(0);
    expect(lines[0]).toMatch(/\[DEBUG\] agent: asked 1$/);
    expect(lines[1]).toBe(lines[0]);
  });

  it("formats buffered lines when output is enabled, and prints them only once", () => {
    const { log, shown } = terminalLog();
    let formatCount = 0;
    log.log("INFO", "agent", () => `asked ${(formatCount += 1)}`);

    const countBeforeRead = formatCount;
    log.openGate();
    log.openGate();

    expect(countBeforeRead).toBe(0);
    expect(shown).toEqual(["    2026/11/23 21:02:54 [INFO] agent: asked 1\n"]);
  });

  it("buffers lines until output is enabled, then prints them in order", () => {
    const { log, shown } = terminalLog();
    log.log("INFO", "agent", "one");
    log.log("WARN", "serf", "two");
    const before = [...shown];

    log.openGate();
    log.log("INFO", "memberlist", "three");

    expect(before).toEqual([]);
    expect(shown.join("")).toBe(
      "    2026/11/23 21:02:54 [INFO] agent: one\n" +
        "    2026/11/23 21:02:54 [WARN] serf: two\n" +
        "    2026/11/23 21:02:54 [INFO] memberlist: three\n",
    );
  });

  it("filters printed lines by level, but retains all lines for monitors", () => {
    const { log, shown } = terminalLog();
    log.openGate();

    log.log("DEBUG", "agent", "hidden");
    log.setLevel("DEBUG");
    log.log("DEBUG", "agent", "shown");

    expect(shown).toEqual(["    2026/11/23 21:02:54 [DEBUG] agent: shown\n"]);
    expect(log.ring.entries().map((entry) => entry.line)).toEqual([
      "2026/11/23 21:02:54 [DEBUG] agent: hidden",
      "2026/11/23 21:02:54 [DEBUG] agent: shown",
    ]);
  });

  it("indents only the first line of a multi-line message", () => {
    const { log, shown } = terminalLog();
    log.openGate();

    log.log("INFO", "agent", "a\nb");

    expect(shown).toEqual(["    2026/11/23 21:02:54 [INFO] agent: a\nb\n"]);
  });

  it("supports the JSON format", () => {
    const { log, shown } = terminalLog("json");
    log.openGate();

    log.log("ERR", "agent", 'a "b"');

    expect(JSON.parse(shown[0] ?? "")).toEqual({
      time: time.toISOString(),
      level: "ERR",
      component: "agent",
      message: 'a "b"',
    });
  });

  it("escapes control characters in received text", () => {
    const { log, shown } = terminalLog();
    log.openGate();

    log.log("INFO", "serf", "EventMemberJoin: \u001b[2Jx\r");

    expect(shown[0]).toContain("EventMemberJoin: \\x1b[2Jx\\x0d\n");
  });

  it("escapes invalid UTF-8 bytes, and leaves valid characters unchanged", () => {
    const { log, shown } = terminalLog();
    log.openGate();

    log.log("INFO", "agent", "user-event: caf\udce9 \u{1f4e9}");

    expect(shown[0]).toContain("user-event: caf\\xe9 \u{1f4e9}\n");
  });

  it("drops the oldest line if the buffer overflows before output is enabled", () => {
    const { log, shown } = terminalLog();

    for (let index = 0; index <= GATED_LINE_LIMIT; index += 1) log.log("INFO", "agent", `${index}`);
    log.openGate();

    const lines = (shown[0] ?? "").trimEnd().split("\n");
    expect(lines).toHaveLength(GATED_LINE_LIMIT);
    expect(lines[0]).toMatch(/agent: 1$/);
  });
});

describe("LogRing", () => {
  it("retains the latest lines in order, and notifies listeners until they unsubscribe", () => {
    const ring = new LogRing(4);
    const heard: string[] = [];
    const end = ring.subscribe((entry) => heard.push(entry.line));

    for (const line of ["a", "b", "c", "d", "e"]) ring.push({ level: "INFO", line });
    end();
    ring.push({ level: "INFO", line: "f" });

    expect(ring.entries().map((entry) => entry.line)).toEqual(["c", "d", "e", "f"]);
    expect(heard).toEqual(["a", "b", "c", "d", "e"]);
  });

  it("rejects a limit of 0", () => {
    expect(() => new LogRing(0)).toThrow("log ring limit must be an integer >= 1, got 0");
  });
});

describe("syslog lines (agent specification §11)", () => {
  it.each([
    [
      "INFO",
      "agent",
      "Serf agent starting",
      "<133>Nov 23 21:02:54 serf[5736]: agent: Serf agent starting\n",
    ],
    [
      "WARN",
      "serf",
      "Shutdown without a Leave",
      "<132>Nov 23 21:02:54 serf[5736]: serf: Shutdown without a Leave\n",
    ],
    [
      "ERR",
      "agent",
      "1 error occurred:\n\t* \u001b[2Jgone\u0007",
      "<131>Nov 23 21:02:54 serf[5736]: agent: 1 error occurred: \t* \\x1b[2Jgone\\x07\n",
    ],
  ] as const)("formats %s", (level, component, text, expected) => {
    expect(formatSyslogLine({ time, level, component, text }, 16, 5736)).toBe(expected);
  });

  it.each([
    ["LOCAL0", 16],
    ["local7", 23],
    ["kern", 0],
    ["AUTHPRIV", 10],
    ["FTP", 11],
    ["FOO", undefined],
  ])("maps the facility %s to its number", (name, number) => {
    expect(facilityNumber(name)).toBe(number);
  });
});
