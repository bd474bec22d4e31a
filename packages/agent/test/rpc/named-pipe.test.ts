import { describe, expect, it } from "vitest";
import { parseUnixAddress } from "../../src/rpc/unix-address.ts";

describe("an address with unix: on Windows", () => {
  it.each(["\\\\.\\pipe\\serf", "\\\\?\\pipe\\serf", "//./PIPE/serf"])(
    "may be the pipe %s",
    (path) => {
      expect(parseUnixAddress(`unix:${path}`, "win32")).toMatchObject({ path });
    },
  );

  it.each(["C:\\serf\\serf.sock", "/run/serf/serf.sock", "\\\\.\\pipe\\", ""])(
    "may not be %j",
    (path) => {
      expect(() => parseUnixAddress(`unix:${path}`, "win32")).toThrow(
        "write unix:\\\\.\\pipe\\serf",
      );
    },
  );

  it("may not have a mode, which would have no effect", () => {
    expect(() => parseUnixAddress("unix:\\\\.\\pipe\\serf,mode=0660", "win32")).toThrow(
      "do not support a mode",
    );
  });
});
