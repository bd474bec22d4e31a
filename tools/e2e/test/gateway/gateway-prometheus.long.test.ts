/** Checks that a real Prometheus can scrape the gateway and discover members through it. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, waitTimeoutMs, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { UNKNOWN_METRIC_HELP } from "../../../../packages/gateway/src/metrics/metric-help.ts";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { curl, outputOf, RunningProgram } from "@x/test-support/running-program";
import { ourProgram, programOnPath } from "@x/test-support/programs";
import { examples, manual, panels } from "./monitoring-examples.ts";

const ours = ourProgram();

/** The expressions of the Grafana dashboard's panels, with their variables filled in. */
function grafanaExpressions(job: string, title?: string): readonly string[] {
  return panels
    .filter((panel) => title === undefined || panel.title === title)
    .flatMap(({ targets }) => targets.map(({ expr }) => expr))
    .map((expr) => expr.replaceAll("$job", job).replaceAll("$__rate_interval", "5s"));
}

describe.skipIf(programOnPath("prometheus") === undefined || programOnPath("curl") === undefined)(
  "Prometheus",
  () => {
    const directory = mkdtempSync(join(tmpdir(), "serf-prometheus-"));
    const group = new AgentGroup();
    let prometheus: RunningProgram | undefined;
    afterAll(async () => {
      await prometheus?.kill("SIGINT");
      await group.close();
      rmSync(directory, { recursive: true, force: true });
    });

    it("fires each example alert exactly when its condition is met", async () => {
      const tests = join(examples, "alerts/serf.rules.test.yml");

      // By default, promtool spends half of its time on garbage collection.
      const output = await outputOf(
        "env",
        ["GOGC=800", "promtool", "test", "rules", tests],
        170_000,
      );

      expect(output).toContain("SUCCESS");
    });

    it("accepts the manual's scrape configuration", async () => {
      const [site, job = ""] = [...manual.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);
      const path = join(directory, "manual.yml");
      writeFileSync(path, `${site}${job.replaceAll(/^/gm, "  ")}`);

      const output = await outputOf("promtool", ["check", "config", "--syntax-only", path]);

      expect(output).toContain("SUCCESS");
    });

    it("scrapes with the read token, discovers a service's instances, and detects a failed member", async () => {
      const names = ["ip-10-0-1-185.eu-west-1.compute.internal", "Web-2.Example.COM", "mortal"];
      const ports = await Promise.all(names.map(() => freePort()));
      const agents: AgentProcess[] = [];
      for (const [index, node] of names.entries()) {
        const flags = [
          "-profile=local",
          `-http-addr=127.0.0.1:${ports[index]}`,
          "-http-read-token=read",
          `-tag=service.web=${ports[index]}:${index === 0 ? "critical" : "passing"}`,
          ...agents.slice(0, 1).map(({ bind }) => `-join=${bind}`),
        ];
        agents.push(await group.start(ours, { node, flags }));
      }
      const gateway = `http://127.0.0.1:${ports[0]}`;
      writeFileSync(
        join(directory, "prometheus.yml"),
        `global: { scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s }
rule_files: [${join(examples, "alerts/serf.rules.yml")}]
scrape_configs:
  - job_name: found
    authorization: { credentials: read }
    http_sd_configs:
      - url: ${gateway}/v1/prometheus-targets?service=web
        authorization: { type: Bearer, credentials: read }
        refresh_interval: 1s
    relabel_configs:
      - { source_labels: [__meta_serf_node], target_label: member }
      - { source_labels: [__meta_serf_service_state], target_label: check }
  - job_name: listed
    authorization: { credentials: read }
    static_configs: [{ targets: [${ports.map((port) => `"localhost:${port}"`).join()}] }]
`,
      );
      const web = `127.0.0.1:${await freePort()}`;
      prometheus = new RunningProgram("prometheus", [
        `--config.file=${join(directory, "prometheus.yml")}`,
        `--storage.tsdb.path=${join(directory, "data")}`,
        `--web.listen-address=${web}`,
      ]);
      await prometheus.sees("Server is ready");
      const values = async (expression = ""): Promise<readonly number[]> => {
        const query = `http://${web}/api/v1/query?query=${encodeURIComponent(expression)}`;
        const { data } = (await (await fetch(query)).json()) as {
          data: { result: { value: [number, string] }[] };
        };
        return data.result.map(({ value }) => Number(value[1]));
      };
      const becomes = (expression: string | undefined, ...expected: number[]): Promise<void> =>
        expect.poll(() => values(expression), { timeout: waitTimeoutMs }).toEqual(expected);
      const silent = (job: string): string | undefined =>
        grafanaExpressions(job, "Unreachable agents")[0];

      await becomes('serf_members{status="alive"}', 3, 3, 3, 3, 3, 3);
      await becomes(`up{member="${names[0]}",check="critical"}`, 1);
      await becomes(grafanaExpressions("found", "Usable instances")[0], 2);
      await becomes(silent("listed"), 0);
      for (const expression of grafanaExpressions("found")) {
        await until(
          `Grafana shows ${expression}`,
          async () => (await values(expression)).length > 0,
        );
      }

      await agents[2]?.kill();

      await becomes('up{job="found"}', 1, 1);
      for (const job of ["found", "listed"]) await becomes(silent(job), 1);
      // Check that both survivors have counted the failure. Then check the Grafana panel's query,
      // with `rate` replaced so that the query returns an exact count.
      await becomes('serf_member_failed{job="listed"}', 1, 1);
      const failures = grafanaExpressions("listed", "Member changes")[2] ?? "";
      await becomes(failures.replace("rate(", "max_over_time("), 1);
      await becomes('ALERTS{alertname="SerfMemberFailed"}', 1, 1);
      await becomes('ALERTS{alertname="SerfAgentDown",job="listed"}', 1);
      await becomes('ALERTS{alertname="SerfInstanceCritical",service="web"}', 1, 1);
      await becomes('ALERTS{alertname!~"SerfMemberFailed|SerfAgentDown|SerfInstanceCritical"}');

      const { body } = await curl(`${gateway}/metrics`, "-H", "Authorization: Bearer read");
      const { stderr } = spawnSync("promtool", ["check", "metrics"], { input: body });
      // Ignore promtool's naming warnings, because the metric names must match HashiCorp Serf.
      const warnings = String(stderr).trim().split("\n");
      expect(
        warnings.filter((line) => !/_total|_count"|snake_case|abbreviated/.test(line)),
      ).toEqual([]);
      expect(body).not.toContain(UNKNOWN_METRIC_HELP);
    });
  },
);
