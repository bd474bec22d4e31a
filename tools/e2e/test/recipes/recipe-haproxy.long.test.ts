/**
 * Reloads a real HAProxy that runs the recipe's template. The reload script gets private paths, and
 * a `systemctl` that only signals HAProxy, as the real one does.
 */
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { adapted, recipes } from "@x/test-support/recipe-cluster";
import { RunningProgram } from "@x/test-support/running-program";
import { describe, expect, it, onTestFinished } from "vitest";
import { DistantClient } from "../../src/distant-client.ts";
import { WebService } from "../../src/fake-web-service.ts";

const ours = ourProgram();
const canRun = ["haproxy", "socat"].every((name) => programOnPath(name, name) !== undefined);

/**
 * Starts HAProxy in front of `blue`, in its own zone, and `green`, in another one.
 *
 * @param changes - replacements in the template.
 */
async function startSite(changes: Readonly<Record<string, string>> = {}) {
  const directory = mkdtempSync(join(tmpdir(), "recipe-haproxy-"));
  const path = (name: string): string => join(directory, name);
  const group = new AgentGroup();
  const [blue, green] = [await WebService.start("blue"), await WebService.start("green")];
  onTestFinished(async () => {
    await group.close();
    for (const server of [blue, green]) server.close();
    rmSync(directory, { recursive: true });
  });
  const start = (node: string, { port }: WebService, ...flags: string[]) =>
    group.start(ours, { node, flags: [`-tag=zone=${node}`, `-service=web:${port}`, ...flags] });
  const blueAgent = await start("blue", blue);
  await start("green", green, `-join=${blueAgent.bind}`);

  const port = await freePort();
  const config = path("haproxy.cfg");
  const template = adapted(
    "haproxy/haproxy.cfg.liquid",
    {
      ...changes,
      ":8080": `127.0.0.1:${port}`,
      ":8379": `:${await freePort()}`,
      "/run/haproxy": directory,
      "  chroot /var/lib/haproxy\n  user haproxy\n  group haproxy\n": "",
    },
    `${config}.liquid`,
  );
  /** Renders until the file lists exactly these servers. */
  const render = (...names: string[]): Promise<void> =>
    until(`haproxy.cfg lists ${names.join()}`, async () => {
      await blueAgent.command(ours, ["render", "-once", `-template=${template}:${config}`]);
      const listed = readFileSync(config, "utf8").match(/(?<=server )(blue|green)/g);
      return listed?.join() === names.join();
    });
  await render("blue", "green");
  const haproxy = new RunningProgram("haproxy", ["-W", "-db", "-f", config]);
  // SIGKILL would orphan HAProxy's workers.
  onTestFinished(async () => void (await haproxy.kill("SIGTERM")));

  const paths = { "/etc/haproxy": directory, "/run/haproxy": directory, "=/run": `=${directory}` };
  const script = adapted("haproxy/reload-haproxy.sh", paths, path("reload.sh"));
  writeFileSync(path("reloads"), "");
  // HAProxy's master ignores the signal until it has finished loading.
  const systemctl = `#!/bin/sh
    while grep -q '^SigIgn:.*[89a-f]..$' /proc/${haproxy.pid}/status; do sleep 0.05; done
    printf x >> ${path("reloads")}; kill -USR2 ${haproxy.pid}`;
  writeFileSync(path("systemctl"), systemctl, { mode: 0o755 });
  /** Runs the reload script, for which the named programs fail. Returns its exit code. */
  const reload = (...failing: string[]) => {
    const stubs = mkdtempSync(path("stubs-"));
    for (const name of failing)
      writeFileSync(join(stubs, name), "#!/bin/sh\nexit 1", { mode: 0o755 });
    const env = { PATH: `${stubs}:${directory}:${process.env["PATH"]}` };
    return new RunningProgram("sh", [script], env).ends();
  };
  const connect = async (): Promise<DistantClient> => {
    const client = await DistantClient.open("127.0.0.1", port);
    onTestFinished(() => client[Symbol.dispose]());
    return client;
  };
  const client = await connect();
  await until("HAProxy responds", async () => (await client.post()).startsWith("200"));
  await haproxy.sees("Loading success");
  return {
    blue,
    blueAgent,
    config,
    haproxy,
    client,
    connect,
    render,
    reload,
    reloadCount: (): number => readFileSync(path("reloads"), "utf8").length,
  };
}

describe.runIf(canRun)("the HAProxy recipe", () => {
  it("loses no keep-alive request in reloads", async () => {
    const { client, reload, reloadCount } = await startSite();

    const failures = await client.failuresDuring(10, async () => {
      for (let count = 0; count < 8; count += 1) expect(await reload()).toBe(0);
    });

    expect(failures).toEqual([]);
    expect(reloadCount()).toBe(8);
  });

  it("sends a request on an old worker's connection only to current servers", async () => {
    const site = await startSite();
    const clients = [await site.connect(), await site.connect()];
    for (const client of clients) await client.post();
    await site.blueAgent.command(ours, ["drain", "-wait=0s"]);
    await site.render("green");

    expect(await site.reload()).toBe(0);
    await site.haproxy.sees("Proxy web stopped");

    for (const client of clients) expect(await client.post()).toBe("200 green");
  });

  it("fails a reload until HAProxy has loaded the file, and does not repeat it", async () => {
    const site = await startSite();
    const port = await freePort();
    const other = createServer().listen(port, "127.0.0.1");
    onTestFinished(() => void other.close());
    await once(other, "listening");
    appendFileSync(site.config, `\nfrontend admin\n  bind 127.0.0.1:${port}\n`);

    expect([await site.reload(), await site.reload()]).toEqual([1, 1]);

    expect(site.reloadCount()).toBe(1);
    expect(await (await site.connect()).post()).toMatch(/^200/);
    other.close();
    site.haproxy.signal("SIGUSR2");
    expect(await site.reload()).toBe(0);
    expect(site.reloadCount()).toBe(1);
  });

  it("reloads an unconfirmed file again if HAProxy may since have loaded another one", async () => {
    const { config, reload, reloadCount } = await startSite();
    const first = readFileSync(config);
    expect(await reload("socat", "sleep")).toBe(1);
    // While HAProxy is stopped, `systemctl reload` fails, and the next start loads this file.
    appendFileSync(config, "# Another list of servers\n");
    expect(await reload("systemctl")).toBe(1);

    writeFileSync(config, first);

    expect(await reload()).toBe(0);
    expect(reloadCount()).toBe(2);
  });

  it("prefers its own zone with the README's changes", async () => {
    const readme = readFileSync(join(recipes, "haproxy/README.md"), "utf8");
    const [, option, backup] = /add `(option allbackups)`.*?`({%.*?)`/.exec(readme) ?? [];
    const site = await startSite({
      "balance roundrobin": `balance roundrobin\n  ${option}`,
      "256 }}{% endif %}": `256 }}{% endif %}${backup}`,
    });
    const responses = async (): Promise<Set<string>> =>
      new Set(await Promise.all(Array.from({ length: 6 }, () => site.client.post())));
    expect(await responses()).toEqual(new Set(["200 blue"]));

    site.blue.close();
    await site.render("green");
    await site.reload();

    await expect.poll(responses).toEqual(new Set(["200 green"]));
  });
});
