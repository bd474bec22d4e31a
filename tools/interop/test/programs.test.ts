import { afterEach, describe, expect, it } from "vitest";
import { ProgramError, referenceProgram } from "../src/programs.ts";

describe("referenceProgram", () => {
  const named = process.env["SERF_REFERENCE"];
  afterEach(() => {
    if (named === undefined) delete process.env["SERF_REFERENCE"];
    else process.env["SERF_REFERENCE"] = named;
  });

  it.each([
    ["/nope", "SERF_REFERENCE names /nope, which cannot be run"],
    [process.execPath, `SERF_REFERENCE names ${process.execPath}, which `],
  ])("rejects SERF_REFERENCE=%s with a clear error", (executable, message) => {
    process.env["SERF_REFERENCE"] = executable;

    expect(() => referenceProgram()).toThrow(ProgramError);
    expect(() => referenceProgram()).toThrow(message);
  });
});
