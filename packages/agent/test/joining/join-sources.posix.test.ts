import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { ADDRESS_LIMIT, readJoinList, SOURCE_LIMIT_BYTES } from "../../src/joining/join-sources.ts";

const directory = mkdtempSync(join(tmpdir(), "join-sources-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const find = async (entries: readonly string[]) => (await read(entries)).addresses;
const read = (entries: readonly string[]) =>
  readJoinList(entries, {
    random: () => 0.5,
    resolveSrv: (name) =>
      name === "_serf._tcp.example"
        ? Promise.resolve([
            { name: "a.example", port: 7946 },
            { name: "b.example", port: 1234 },
          ])
        : Promise.reject(new Error(`querySrv ENOTFOUND ${name}`)),
  });

describe("readJoinList", () => {
  it("does not change addresses and host names, even a host called file", async () => {
    const entries = ["10.0.0.1", "[::1]:7946", "one/10.0.0.2:1", "serf.example", "file:7946"];

    expect(await find(entries)).toEqual(entries);
  });

  it("resolves SRV records", async () => {
    expect(await find(["_serf._tcp.example"])).toEqual(["a.example:7946", "b.example:1234"]);
  });

  it("cancels an SRV lookup when the signal aborts", async () => {
    const signal = AbortSignal.abort(new Error("stopped"));

    const { unresolved } = await readJoinList(["_serf._tcp.example.invalid."], { signal });

    expect(unresolved).toMatchObject([{ message: "stopped" }]);
  });

  it("records which addresses come from one SRV name, so that a join can sample them", async () => {
    const { origins = [] } = await read(["10.0.0.1", "_serf._tcp.example"]);

    expect([...origins]).toEqual([
      ["a.example:7946", "_serf._tcp.example"],
      ["b.example:1234", "_serf._tcp.example"],
    ]);
  });

  it("rereads a file each time, accepting comments, commas, CRLF and a BOM", async () => {
    const path = join(directory, "seeds");
    writeFileSync(
      path,
      "\ufeff10.0.0.1:7946  # the first\r\n\r\n# none\r\n10.0.0.2, 10.0.0.1:7946\r\n",
    );
    expect(await find([`file:${path}`])).toEqual(["10.0.0.1:7946", "10.0.0.2"]);

    writeFileSync(path, "10.0.0.3");
    expect(await find([`file:${path}`])).toEqual(["10.0.0.3"]);
  });

  it("rejects an overlong entry without quoting it, and keeps the other entries", async () => {
    const path = join(directory, "long");
    writeFileSync(path, `${"x".repeat(1_000_000)} 10.0.0.1`);

    expect(await read([`file:${path}`])).toMatchObject({
      addresses: ["10.0.0.1"],
      unresolved: [{ message: "an entry of more than 515 characters is not a valid address" }],
    });
  });

  it("runs a command in a shell", async () => {
    expect(await find(["exec:for i in 1 2; do echo 10.0.0.$i:7946; done"])).toEqual([
      "10.0.0.1:7946",
      "10.0.0.2:7946",
    ]);
  });

  it("reports the sources that fail, and continues", async () => {
    const broken = [
      `file:${directory}/none`,
      "exec:echo no >&2; exit 3",
      "exec:true",
      "_x._tcp.example",
    ];

    const { addresses, unresolved } = await read(["10.0.0.1", ...broken]);

    expect(addresses).toEqual(["10.0.0.1"]);
    expect(broken.map((entry) => unresolved.find(({ text }) => text === entry)?.message)).toEqual([
      "no such file or directory",
      "exit status 3: no",
      "no addresses",
      "querySrv ENOTFOUND _x._tcp.example",
    ]);
  });

  it("rejects a device, and an oversized file or command output", async () => {
    writeFileSync(join(directory, "large"), Buffer.alloc(SOURCE_LIMIT_BYTES + 1, " "));

    const lists = await Promise.all(
      ["file:/dev/zero", `file:${directory}/large`, "exec:yes"].map((entry) => read([entry])),
    );

    expect(lists.map(({ unresolved }) => unresolved[0]?.message)).toEqual([
      "is a device, not a regular file",
      `${directory}/large exceeds the limit of 1048576 bytes`,
      "printed more than 1048576 bytes",
    ]);
  });

  it("reports the start of a failed command's stderr on one line", async () => {
    const { unresolved } = await read(["exec:seq 1 100000 >&2; exit 1"]);

    expect(unresolved[0]?.message).toMatch(/^exit status 1: 1\\n2\\n.{200,300}$/);
  });

  it("kills a command and its children when aborted", async () => {
    const stop = new AbortController();
    const pipe = join(directory, "pipe");
    execFileSync("mkfifo", [pipe]);
    const list = readJoinList([`exec:sleep 600 >${pipe} & wait`], { signal: stop.signal });
    await using held = await open(pipe);

    stop.abort();

    // The pipe reaches EOF only when `sleep` has exited.
    expect(await held.readFile("utf8")).toBe("");
    expect((await list).unresolved).toMatchObject([{ message: "no longer needed" }]);
  });

  it("takes a random sample of a long list", async () => {
    const addresses = await find([`exec:seq 1 ${2 * ADDRESS_LIMIT}`]);

    expect(addresses).toHaveLength(ADDRESS_LIMIT);
    expect(addresses[0]).toBe(String(ADDRESS_LIMIT + 1));
  });
});
