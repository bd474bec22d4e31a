import { describe, expect, it } from "vitest";
import { bindSamePort, type SamePortOptions } from "../../../src/node/transport/bind-same-port.ts";

/**
 * Creates fake bind functions for `bindSamePort`. `bindFirst` always succeeds, whereas `bindSecond`
 * fails with the error `code` on the first `takenTimes` attempts.
 */
function fakeSockets(takenTimes: number, code = "EADDRINUSE") {
  const released: number[] = [];
  const requestedPorts: number[] = [];
  let nextPort = 100;
  const options: Omit<SamePortOptions<number, string>, "bindPort"> = {
    bindFirst: (port) => {
      requestedPorts.push(port);
      return Promise.resolve(port === 0 ? (nextPort += 1) : port);
    },
    portOf: (port) => port,
    release: (port) => released.push(port),
    bindSecond: (port) =>
      requestedPorts.length > takenTimes
        ? Promise.resolve(`udp ${port}`)
        : Promise.reject(Object.assign(new Error(code), { code })),
  };
  return { options, released, requestedPorts };
}

describe("bindSamePort", () => {
  it("binds the second protocol to the ephemeral port of the first (§15)", async () => {
    const { options, released } = fakeSockets(0);

    expect(await bindSamePort({ ...options, bindPort: 0 })).toEqual([101, "udp 101"]);
    expect(released).toEqual([]);
  });

  it("chooses another port if the second protocol's port is taken, up to ten times (§15)", async () => {
    const nine = fakeSockets(9);
    const ten = fakeSockets(10);

    expect(await bindSamePort({ ...nine.options, bindPort: 0 })).toEqual([110, "udp 110"]);
    await expect(bindSamePort({ ...ten.options, bindPort: 0 })).rejects.toThrow("EADDRINUSE");
    expect(nine.released.length).toBe(9);
    expect(ten.released.length).toBe(10);
  });

  it("tries an explicit port only once", async () => {
    const { options, requestedPorts, released } = fakeSockets(1);

    await expect(bindSamePort({ ...options, bindPort: 5 })).rejects.toThrow("EADDRINUSE");
    expect(requestedPorts).toEqual([5]);
    expect(released).toEqual([5]);
  });

  it("does not retry after other errors", async () => {
    const { options, requestedPorts } = fakeSockets(1, "EACCES");

    await expect(bindSamePort({ ...options, bindPort: 0 })).rejects.toThrow("EACCES");
    expect(requestedPorts).toEqual([0]);
  });

  it("stops between attempts when aborted", async () => {
    const controller = new AbortController();
    const { options, released } = fakeSockets(1);
    const release = (port: number): void => {
      options.release(port);
      controller.abort("enough");
    };

    const binding = bindSamePort({
      ...options,
      release,
      bindPort: 0,
      signal: controller.signal,
    });

    await expect(binding).rejects.toBe("enough");
    expect(released).toEqual([101]);
  });
});
