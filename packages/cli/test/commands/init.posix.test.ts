/** Tests `serf init` and `serf invite` with `-dir`. Every seed is a loopback address. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, isPrivilegedRoot } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

const KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
const OTHER_KEY = "cg8StVXbQJ0gPvMd9o7yrg==";
const TOKEN = "correct/horse-battery";
/** An address at which nothing listens. */
const SEED = `127.0.0.1:${await freePort()}`;
const FIELDS = { retry_join: [SEED], keyring: [KEY], http_read_token: TOKEN };
const INVITATION = JSON.stringify(FIELDS);
const FILES = ["00-init.json", "token", "services-token", "read-token", "keyring"];

const agents = new RunningAgents();
let parent: string;
let directory: string;
beforeEach(() => {
  parent = fs.mkdtempSync(join(tmpdir(), "init-"));
  directory = join(parent, "cluster");
});
afterEach(async () => {
  await agents.close();
  fs.rmSync(parent, { recursive: true });
});

interface Outcome {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command as if on a terminal, where the CLI prints the most. */
async function serf(name: string, words: string[], input = Buffer.alloc(0)): Promise<Outcome> {
  const terminal = new FakeTerminal({ input, isInteractive: true, isErrInteractive: true });
  const exitCode = await runCli([name, `-dir=${directory}`, ...words], terminal);
  return { exitCode, stdout: terminal.stdout, stderr: terminal.stderr };
}

const invite = (): Promise<Outcome> => serf("invite", []);
const initNew = (seed = SEED): Promise<Outcome> => serf("init", ["-new", seed]);
const init = (fields: object = {}): Promise<Outcome> =>
  serf("init", ["-invitation=-"], Buffer.from(JSON.stringify({ ...FIELDS, ...fields })));

const pathOf = (name: string): string => join(directory, name);
const read = (name: string): string => fs.readFileSync(pathOf(name), "utf8");

function write(name: string, content: string | object): void {
  fs.mkdirSync(directory, { recursive: true });
  fs.writeFileSync(pathOf(name), typeof content === "string" ? content : JSON.stringify(content));
}

function editSettings(changes: object): void {
  write("00-init.json", { ...JSON.parse(read("00-init.json")), ...changes });
}

/** Describes every entry in and beside the directory. */
function snapshot(): readonly unknown[] {
  const names = fs.readdirSync(parent, { recursive: true, encoding: "utf8" }).toSorted();
  return names.map((name) => {
    const stats = fs.lstatSync(join(parent, name));
    return [name, stats.ino, stats.mode, stats.isFile() && fs.readFileSync(join(parent, name))];
  });
}

/** Checks that the command fails, changes nothing and prints no secret. Returns its error. */
async function refusal(run: () => Promise<Outcome>): Promise<string> {
  const before = snapshot();
  const { exitCode, stdout, stderr } = await run();
  expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: "" });
  expect(snapshot()).toEqual(before);
  expect(stderr).not.toMatch(/5K9Otf|cg8StV|horse/);
  return stderr;
}

describe("serf init", () => {
  it("creates private files, and says how to use them", async () => {
    const umask = process.umask(0);
    onTestFinished(() => void process.umask(umask));

    const outcome = await initNew();

    expect(outcome).toEqual({
      exitCode: 0,
      stdout: `Created ${FILES.map(pathOf).join(", ")}. Now start or restart the agent with -config-dir=${directory} and pass -rpc-auth-file=${directory}/token to other commands.\n`,
      stderr: "",
    });
    expect(fs.readdirSync(directory).toSorted()).toEqual(FILES.toSorted());
    expect(fs.statSync(directory).mode & 0o777).toBe(0o700);
    for (const name of FILES) expect(fs.statSync(pathOf(name)).mode & 0o777).toBe(0o600);
    expect(new Set(FILES.map(read)).size).toBe(FILES.length);
  });

  it("generates different secrets for every new cluster", async () => {
    const secretsOfNewCluster = async (): Promise<string[]> => {
      fs.rmSync(directory, { recursive: true, force: true });
      await initNew();
      return FILES.slice(1).map(read);
    };

    const secrets = [...(await secretsOfNewCluster()), ...(await secretsOfNewCluster())];

    expect([...new Set(secrets)]).toEqual(secrets);
  });

  it("takes the seeds, label, keys and read token from the invitation", async () => {
    await init({ keyring: [KEY, OTHER_KEY], label: "prod" });

    expect(JSON.parse(read("00-init.json"))).toEqual({
      retry_join: [SEED],
      label: "prod",
      rejoin_after_leave: true,
      snapshot_path: pathOf("snapshot"),
      keyring_file: pathOf("keyring"),
      rpc_auth_file: pathOf("token"),
      services_token_file: pathOf("services-token"),
      http_read_token_file: pathOf("read-token"),
    });
    expect(JSON.parse(read("keyring"))).toEqual([KEY, OTHER_KEY]);
    expect(read("read-token")).toBe(`${TOKEN}\n`);
  });

  it.each([
    ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${INVITATION}\r\n`)],
    ["UTF-16", Buffer.from(`\uFEFF${INVITATION}\r\n`, "utf16le")],
  ])("reads an invitation file in %s", async (_, bytes) => {
    fs.writeFileSync(join(parent, "invitation"), bytes);

    await serf("init", [`-invitation=${join(parent, "invitation")}`]);

    expect((await invite()).stdout).toBe(`${INVITATION}\n`);
  });

  it("changes nothing when it is repeated, even after seeds and keys were added", async () => {
    await init();
    write("site.json", { retry_join: ["127.0.0.1:1"] });
    write("keyring", [OTHER_KEY, KEY]);
    const before = snapshot();

    for (const outcome of [await init(), await initNew()])
      expect(outcome).toEqual({ exitCode: 0, stdout: "Already configured.\n", stderr: "" });
    expect(snapshot()).toEqual(before);
  });

  it.each([1, 2, 3, 4])("finishes a run that was interrupted after %i files", async (count) => {
    await initNew();
    const [kept, lost] = [FILES.slice(0, count), FILES.slice(count)];
    for (const name of lost) fs.rmSync(pathOf(name));
    write(`${lost[0]}.0f8fad5b-d9cb-469f-a165-70867728950e.tmp`, "half");
    const before = kept.map(read);

    const { stdout } = await initNew();

    expect(stdout).toContain(`Created ${lost.map(pathOf).join(", ")}. `);
    expect(kept.map(read)).toEqual(before);
    expect((await invite()).exitCode).toBe(0);
  });

  it("keeps the operator's label and read token in a new cluster", async () => {
    write("site.json", { label: "prod", http_read_token: TOKEN });

    await initNew();

    expect(JSON.parse((await invite()).stdout)).toMatchObject({
      label: "prod",
      http_read_token: TOKEN,
    });
  });

  it.each([
    ["00-base.json", "token"],
    ["site.json", "own-token"],
  ])("creates the token file that is in effect when %s names another", async (file, used) => {
    write(file, { rpc_auth_file: pathOf("own-token") });

    const { stdout } = await init();

    expect(stdout).toContain(`Created ${FILES.with(1, used).map(pathOf).join(", ")}. `);
    expect(stdout).toContain(`-rpc-auth-file=${pathOf(used)} `);
  });

  it.each([
    ["rpc_auth", "token", /pass the value of rpc_auth in SERF_RPC_AUTH to/],
    ["services_token", "services-token", /pass -rpc-auth-file=/],
    ["http_read_token", "read-token", /pass -rpc-auth-file=/],
  ])("creates no file whose token the agent would ignore for %s", async (key, file, advice) => {
    write("site.json", { [key]: TOKEN });

    const { stdout } = await init();

    expect(fs.existsSync(pathOf(file))).toBe(false);
    expect(stdout).toMatch(advice);
    expect(stdout).not.toContain(TOKEN);
    expect(await init()).toEqual({ exitCode: 0, stdout: "Already configured.\n", stderr: "" });
  });

  it.runIf(isPrivilegedRoot())("lets the directory's owner run the agent", async () => {
    fs.mkdirSync(directory);
    fs.chownSync(directory, 999, 998);

    await init();

    const access = FILES.map((name) => fs.statSync(pathOf(name))).map(
      ({ uid, gid, mode }) => `${uid}:${gid} ${(mode & 0o777).toString(8)}`,
    );
    expect(access).toEqual([...Array.from({ length: 4 }, () => "0:998 640"), "999:998 600"]);
  });
});

describe("concurrent runs of serf init", () => {
  it.each([
    ["-new", initNew],
    ["one invitation", init],
  ])("all succeed with %s, and create each file once", async (_, run) => {
    const outcomes = await Promise.all([run(), run(), run(), run()]);

    expect(outcomes.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0, 0]);
    const listed = outcomes.flatMap(
      ({ stdout }) => /^Created (.*?)\. /.exec(stdout)?.[1]?.split(", ") ?? [],
    );
    expect(listed.toSorted()).toEqual(FILES.map(pathOf).toSorted());
  });

  it("succeed only for the invitation that the files agree with", async () => {
    const invitations = [
      FIELDS,
      { ...FIELDS, keyring: [OTHER_KEY] },
      { ...FIELDS, keyring: [btoa("k".repeat(16))], http_read_token: `${TOKEN}2` },
    ];

    const outcomes = await Promise.all(invitations.map((fields) => init(fields)));

    const accepted = invitations.filter((_, index) => outcomes[index]?.exitCode === 0);
    expect(accepted).toEqual([JSON.parse((await invite()).stdout)]);
  });
});

describe("serf init refuses", () => {
  it.each([
    [[], "specify either"],
    [["-new"], "specify either"],
    [[SEED], "specify either"],
    [["-invitation="], "specify either"],
    [["-invitation=-", SEED], "specify either"],
    [["-new", "-invitation=-", SEED], "specify either"],
    [["-new", SEED, "-dir=elsewhere"], "Put flags first"],
    [["-new", SEED, "-dri=elsewhere"], "before the seeds"],
    [["-new", `${SEED},${SEED}`], "seed 1 of -new is invalid"],
    [["-new", SEED, "provider=aws"], "seed 2 of -new is invalid: provider= entries"],
    [["-new", "${seed}"], "unexpanded variable"],
    [["-new", ...Array.from({ length: 300 }, (_, n) => `127.0.0.1:${n + 1}`)], "Use fewer seeds"],
    [["-dir=", "-new", SEED], "-dir must not be empty"],
    [["-invitation=-"], "contains no invitation"],
    [[`-invitation=${KEY}`], "no such file"],
    [[`-invitation=${KEY.repeat(200)}`], "cannot read the file"],
    [[`-invitation=${INVITATION}`], "cannot be an argument"],
    [[`-invitation=keyring:[${KEY}]`, `-invitation=http_read_token:${TOKEN}`], "an argument"],
    [["-new", INVITATION], "cannot be an argument"],
    [["-new", ...JSON.stringify(FIELDS, undefined, 1).split(/\s+/)], "cannot be an argument"],
    [[`-dir=${INVITATION}`, "-new", SEED], "cannot be an argument"],
    [[INVITATION], "cannot be an argument"],
  ])("mistake %# in the arguments", async (words, cause) => {
    expect(await refusal(() => serf("init", words))).toContain(cause);
  });

  it("an invitation that is larger than a token file may be", async () => {
    const error = await refusal(() => init({ http_read_token: TOKEN.repeat(200) }));

    expect(error).toContain("exceeds the limit of 4096 bytes");
  });

  it.each([
    ["retry_join", [SEED]],
    ["start_join", [SEED]],
    ["discover", "prod"],
    ["encrypt_key", KEY],
    ["keyring_file", "/absent/keyring"],
  ])("a machine on which %s was set by hand", async (key, value) => {
    write("site.json", { [key]: value });

    for (const run of [init, initNew])
      expect(await refusal(run)).toContain(`by hand (key '${key}' in '${pathOf("site.json")}')`);
  });

  it("-new with the key of an earlier cluster, which an invitation may reuse", async () => {
    write("keyring", [KEY]);

    expect(await refusal(initNew)).toContain(`${pathOf("keyring")} has the key of an earlier`);
    expect((await init()).exitCode).toBe(0);
  });

  it.each([
    ["key", { keyring: [OTHER_KEY, KEY] }, "keyring"],
    ["seeds", { retry_join: [SEED, "127.0.0.1:1"] }, "00-init.json"],
    ["label", { label: "prod" }, "00-init.json"],
    ["read token", { http_read_token: `${TOKEN}2` }, "read-token"],
  ])("an invitation with a difference in the %s", async (what, fields, file) => {
    await init();
    fs.rmSync(pathOf("token"));

    const error = await refusal(() => init(fields));

    expect(error).toContain(`other ${what} (`);
    expect(error).toContain(pathOf(file));
    expect(error).toMatch(/current invitation.*edit or delete/);
  });

  it.each([
    [{ retry_join: undefined }, "other seeds"],
    [{ keyring_file: undefined }, "no keyring_file"],
    [{ http_read_token_file: undefined }, "no http_read_token_file"],
    [{ encrypt_key: OTHER_KEY }, "a key outside a keyring"],
    [{ http_read_token: `${TOKEN}2` }, "another read token (key 'http_read_token'"],
    [{ label: "prod" }, "another label (key 'label'"],
  ])("settings that were changed to %o", async (changes, cause) => {
    await init();
    editSettings(changes);

    expect(await refusal(init)).toContain(cause);
  });

  it.each([
    ["read-token", ""],
    ["read-token", "short"],
    ["keyring", `["${KEY}"`],
    ["site.json", `{"rpc_auth": "${TOKEN}`],
  ])("a %s that contains %j, and names the file", async (name, content) => {
    write(name, content);

    for (const run of [init, initNew]) expect(await refusal(run)).toContain(pathOf(name));
  });

  it.each(FILES)("to create %s through a link", async (name) => {
    fs.mkdirSync(directory);
    fs.symlinkSync(join(parent, "precious"), pathOf(name));

    expect(await refusal(init)).toContain(`${pathOf(name)} is a dangling symbolic link`);
  });

  it.each(FILES)("a directory in place of %s", async (name) => {
    fs.mkdirSync(pathOf(name), { recursive: true });

    expect(await refusal(init)).toContain(`${pathOf(name)} is not a regular file`);
  });

  it("a path in the settings that leads through a missing directory", async () => {
    await init();
    editSettings({ rpc_auth_file: `${directory}/absent/../token` });

    expect(await refusal(init)).toContain(`the settings do not find ${pathOf("token")}`);
  });

  it("a file in place of the directory", async () => {
    fs.writeFileSync(directory, "{}");

    expect(await refusal(init)).toContain(`${directory} is not a directory`);
  });

  it.each(["keyring_file", "rpc_auth_file", "services_token_file", "http_read_token_file"])(
    "to create a %s elsewhere",
    async (key) => {
      await init();
      fs.mkdirSync(join(parent, "other"));
      fs.symlinkSync(join(parent, "other"), pathOf("link"));

      for (const path of [join(parent, "secret"), pathOf("link/secret")]) {
        editSettings({ [key]: path });
        expect(await refusal(init)).toContain(`the missing file ${path}, which is not directly in`);
      }
    },
  );
});

describe("the seeds' responses to serf init", () => {
  const startSeed = async (encryptKey: string): Promise<string> =>
    (await agents.start("seed", { encryptKey })).address;

  it("cause a warning if there are none", async () => {
    expect(await init()).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(/^Warning: no seed responded/),
    });
  });

  it("cause no warning if one seed accepts the key and another is down", async () => {
    const outcome = await init({ retry_join: [SEED, await startSeed(KEY)] });

    expect(outcome).toMatchObject({ exitCode: 0, stderr: "" });
  });

  it("cause a warning if one seed accepts the key and another rejects it", async () => {
    const outdated = await startSeed(OTHER_KEY);

    const outcome = await init({ retry_join: [outdated, await startSeed(KEY)] });

    expect(outcome).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(outdated) });
  });

  it("prevent the directory's creation if the only one is a rejection", async () => {
    const seed = await startSeed(OTHER_KEY);

    expect(await refusal(() => init({ retry_join: [SEED, seed] }))).toContain(
      `rejected by ${seed}, so the invitation is probably outdated`,
    );
    expect(await refusal(() => initNew(seed))).toContain(`something already runs at ${seed}`);
  });

  it("do not matter once the machine has its keyring", async () => {
    write("keyring", [KEY]);

    const outcome = await init({ retry_join: [await startSeed(OTHER_KEY)] });

    expect(outcome).toMatchObject({ exitCode: 0, stderr: "" });
  });
});

describe("serf invite", () => {
  it("merges the files of a machine that was set up by hand", async () => {
    write("a.json", { retry_join: ["lb-1", "[fd00::2]:7000"], keyring_file: pathOf("keys") });
    write("b.json", { retry_join: ["lb-1", "lb-3"], http_read_token: TOKEN, label: "prod" });
    write("keys", [OTHER_KEY, KEY]);

    expect(await invite()).toEqual({
      exitCode: 0,
      stdout: `{"retry_join":["lb-1","[fd00::2]:7000","lb-3"],"keyring":["${OTHER_KEY}","${KEY}"],"http_read_token":"${TOKEN}","label":"prod"}\n`,
      stderr: "",
    });
  });

  it("names everything that is missing", async () => {
    expect(await refusal(invite)).toContain(`${directory} does not exist`);

    write("site.json", { encrypt_key: KEY, http_read_token_file: pathOf("read-token") });

    expect(await refusal(invite)).toContain(
      `the setting retry_join and the setting keyring_file and the file ${pathOf("read-token")}`,
    );
  });

  it("prints no invitation that `serf init` would reject", async () => {
    await init();
    write("read-token", "horse");

    expect(await refusal(invite)).toContain(`${pathOf("read-token")}) must have at least 16`);
  });

  it("rejects an argument without quoting it", async () => {
    await init();

    expect(await refusal(() => serf("invite", [KEY]))).toContain("takes no arguments");
  });
});
