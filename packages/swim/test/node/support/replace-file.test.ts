import {
  chmod,
  chown,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  isRenameRefused,
  removeFile,
  replaceFile,
} from "../../../src/node/support/replace-file.ts";

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "replace-file-"));
});
afterEach(async () => {
  await rm(directory, { recursive: true });
});

const read = (path: string): Promise<string> => readFile(path, "utf8");
const inodeOf = async (path: string): Promise<number> => (await stat(path)).ino;

describe("replaceFile", () => {
  it("creates a file with the given mode, and leaves no temporary file", async () => {
    const path = join(directory, "new");

    await replaceFile(path, "one", 0o600);

    expect(await read(path)).toBe("one");
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readdir(directory)).toEqual(["new"]);
  });

  it("replaces a file atomically with a new inode", async () => {
    const path = join(directory, "file");
    await writeFile(path, "old");
    const before = await inodeOf(path);

    await replaceFile(path, "new", 0o600);

    expect(await read(path)).toBe("new");
    expect(await inodeOf(path)).not.toBe(before);
  });

  it("follows symlinks, even to a file that does not exist yet", async () => {
    await mkdir(join(directory, "data"));
    const path = join(directory, "link");
    await symlink("second", path);
    await symlink(join("data", "file"), join(directory, "second"));

    await replaceFile(path, "one", 0o600);
    await replaceFile(path, "two", 0o600);

    expect(await read(join(directory, "data", "file"))).toBe("two");
    expect((await lstat(path)).isSymbolicLink()).toBe(true);
    expect((await lstat(join(directory, "second"))).isSymbolicLink()).toBe(true);
  });

  it("preserves the mode, and the owner if the user may change ownership", async () => {
    const path = join(directory, "file");
    await writeFile(path, "old");
    await chmod(path, 0o640);
    // Even root may lack the capability, or the ID may not be mapped in a container.
    await chown(path, 4321, 8765).catch(({ code }) => expect(code).toMatch(/^(EPERM|EINVAL)$/));
    const { uid, gid } = await stat(path);

    await replaceFile(path, "new", 0o600);

    expect(await stat(path)).toMatchObject({ uid, gid });
    expect((await stat(path)).mode & 0o777).toBe(0o640);
  });

  it("writes in place if a temporary file cannot be created", async () => {
    // With the temporary file's suffix, this name exceeds the file name limit, so `replaceFile`
    // falls back to writing in place. A read-only directory or a file mounted into a container
    // triggers the same fallback.
    const path = join(directory, "n".repeat(230));
    await writeFile(path, "a longer old content");
    const before = await inodeOf(path);

    await replaceFile(path, "new", 0o600);

    expect(await read(path)).toBe("new");
    expect(await inodeOf(path)).toBe(before);
    for (const code of ["EACCES", "EBUSY", "EPERM", "EROFS", "EXDEV"]) {
      expect(isRenameRefused(Object.assign(new Error(), { code }))).toBe(true);
    }
    // A full disk must not trigger the fallback to writing in place, because a failed in-place
    // write would destroy the old content.
    expect(isRenameRefused(Object.assign(new Error(), { code: "ENOSPC" }))).toBe(false);
  });

  it("rejects with the system's error, and leaves nothing behind", async () => {
    await expect(replaceFile(join(directory, "no", "file"), "", 0o600)).rejects.toMatchObject({
      code: "ENOENT",
    });
    await expect(replaceFile(directory, "", 0o600)).rejects.toMatchObject({ code: "EISDIR" });
    expect(await readdir(directory)).toEqual([]);
  });

  it("removes stale temporary files, but keeps recent ones that may be in use", async () => {
    const path = join(directory, "tags");
    const [old, young] = [1, 2].map((n) => `tags.${n}1234567-89ab-4cde-8f01-23456789abcd.tmp`);
    const others = ["tags.notes.tmp", `other.${(old ?? "").slice(5)}`];
    for (const name of [old ?? "", young ?? "", ...others])
      await writeFile(join(directory, name), "");
    const hourAgo = Date.now() / 1000 - 3600;
    for (const name of [old ?? "", ...others])
      await utimes(join(directory, name), hourAgo, hourAgo);

    await replaceFile(path, "new", 0o600);

    expect((await readdir(directory)).toSorted()).toEqual(["tags", young, ...others].toSorted());
  });

  it("applies concurrent writes to a file in call order", async () => {
    const path = join(directory, "file");

    await Promise.all(
      Array.from({ length: 20 }, (_, index) => replaceFile(path, String(index), 0o600)),
    );

    expect(await read(path)).toBe("19");
    expect(await readdir(directory)).toEqual(["file"]);
  });
});

describe("removeFile", () => {
  it("removes a symlink's target and its stale temporary files", async () => {
    const [link, target] = [join(directory, "link"), join(directory, "target")];
    await symlink(target, link);
    for (const path of [target, `${target}.${crypto.randomUUID()}.tmp`]) {
      await writeFile(path, "secret");
      await utimes(path, 1, 1);
    }

    await removeFile(link, "");
    await removeFile(link, "");

    expect(await readdir(directory)).toEqual(["link"]);
  });
});
