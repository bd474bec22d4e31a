/**
 * Runs the benchmarks of HashiCorp's Go libraries. They need `golang-go` and
 * `golang-github-hashicorp-serf-dev` from Debian.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { root } from "./update-docs.ts";

/** Returns each named benchmark's results in nanoseconds per operation, one value per run. */
export function measureGo(names: readonly string[]): Map<string, number[]> {
  const rounds = new Map<string, number[]>();
  const selection = `-bench=^Benchmark(${names.join("|")})$`;
  const args = ["test", selection, "-benchtime=0.2s", "-count=3", "."];
  const environment = { ...process.env, GO111MODULE: "off", GOPATH: "/usr/share/gocode" };
  const directory = join(root, "tools", "bench", "go");
  const output = execFileSync("go", args, { cwd: directory, env: environment, encoding: "utf8" });
  for (const [, name = "", ns] of output.matchAll(/^Benchmark(\w+)\S*\s+\d+\s+([\d.]+) ns/gm)) {
    rounds.set(name, [...(rounds.get(name) ?? []), Number(ns)]);
  }
  return rounds;
}

export function goVersion(): string {
  return execFileSync("go", ["env", "GOVERSION"], { encoding: "utf8" }).trim();
}
