import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { readServices } from "../../src/services/checks/declared-service.ts";
import { RunningCheck } from "../../src/services/checks/running-check.ts";
import { freePort } from "../support/running-agents.ts";
import { until } from "../support/until.ts";

const folder = mkdtempSync(join(tmpdir(), "checks-"));
const checks: RunningCheck[] = [];
const servers: Server[] = [];
afterEach(() => {
  for (const check of checks.splice(0)) check.close();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function start(entry: object): RunningCheck {
  const [service] = readServices([{ name: "web", port: 1, check: { timeout: "30s", ...entry } }]);
  if (service?.check === undefined) throw new Error("no check");
  const check = new RunningCheck(service.check, () => {});
  checks.push(check);
  return check;
}

async function firstResult(entry: object): Promise<string> {
  const check = start(entry);
  await check.firstRun;
  check.close();
  return `${check.state}: ${check.output}`;
}

/** @returns `host:port`. */
async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A process that has ended counts as gone before its parent has collected it. */
function isRunning(pid: string): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}

describe("an HTTP check", () => {
  it.each([
    [200, "passing", "200 OK"],
    [204, "passing", "204 No Content"],
    [429, "warning", "429 Too Many Requests: why"],
    [302, "critical", "302 Found: why"],
    [500, "critical", "500 Internal Server Error: why"],
  ])("takes %i for %s, and shows neither password nor query", async (status, state, output) => {
    const address = await serve((_, response) => response.writeHead(status).end("why\n"));

    expect(await firstResult({ http: `http://me:secret@${address}/health?token=secret` })).toBe(
      `${state}: HTTP GET http://${address}/health: ${output}`,
    );
  });

  it.each<[string, RequestListener]>([
    ["before", () => {}],
    ["after", (_, response) => response.write("a start")],
  ])("is critical if the server hangs %s its headers", async (_, listener) => {
    const http = `http://${await serve(listener)}/`;

    expect(await firstResult({ http, timeout: "50ms" })).toMatch(/^critical: .* after 50 ms$/);
  });

  it("keeps only the start of a response without an end", async () => {
    const address = await serve((_, response) => response.writeHead(503).write("x".repeat(1e6)));

    expect(await firstResult({ http: `http://${address}/` })).toMatch(/Unavailable: x{512}$/);
  });
});

describe("a TCP check", () => {
  it("passes if it can connect", async () => {
    const [open, closed] = [await serve(() => {}), `127.0.0.1:${await freePort()}`];

    expect(await firstResult({ tcp: open })).toBe(`passing: TCP connect ${open}: connected`);
    expect(await firstResult({ tcp: closed })).toBe(
      `critical: TCP connect ${closed}: connection refused`,
    );
  });
});

describe.runIf(process.platform === "linux")("a script check", () => {
  it.each([
    ["echo PONG", "passing: PONG"],
    ["echo slow >&2; exit 1", "warning: slow (exit status 1)"],
    ["exit 2", "critical: exit status 2"],
    ["kill -9 $$", "critical: signal: killed"],
  ])("takes `%s` for %s", async (script, result) => {
    expect(await firstResult({ script })).toBe(result);
  });

  it.each([
    ["exceeds its time", "wait", "300ms", /^critical: script: timed out/],
    ["has ended", "true", "30s", /^passing/],
  ])("is ended with its children when it %s", async (title, last, timeout, result) => {
    const file = join(folder, title.replaceAll(" ", "-"));

    const script = `sleep 600 & echo $! > ${file}; ${last}`;
    expect(await firstResult({ script, timeout })).toMatch(result);

    await until("the child is gone", () => !isRunning(readFileSync(file, "utf8").trim()));
  });
});

describe("runs of a check", () => {
  it("never overlap, even if they take longer than the interval", async () => {
    let [open, most, count] = [0, 0, 0];
    const address = await serve((_, response) => {
      open += 1;
      most = Math.max(most, open);
      setTimeout(() => {
        [open, count] = [open - 1, count + 1];
        response.end();
      }, 30);
    });

    start({ http: `http://${address}/`, interval: "10ms" });
    await until("four runs have ended", () => count >= 4);

    expect(most).toBe(1);
  });
});
