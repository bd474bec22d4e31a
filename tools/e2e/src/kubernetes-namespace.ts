/**
 * Runs shell commands, including those in docs/operations/containers.md, against a real Kubernetes
 * cluster.
 */
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { promisify } from "node:util";

const root = join(import.meta.dirname, "../../../");
// Without `--norc`, bash may read its startup files if its standard input is a socket.
const BASH_FLAGS = ["--norc", "-euo", "pipefail", "-c"];
const SCRIPT_TIMEOUT_S = 400;

/** Returns the first shell block in a section of the manual. */
export function manualCommands(heading: string): string {
  const sections = readFileSync(join(root, "docs/operations/containers.md"), "utf8").split("\n## ");
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  const commands = /```sh\n(.*?)```/s.exec(section ?? "")?.[1];
  if (commands === undefined) throw new Error(`the manual has no commands under "${heading}"`);
  return commands;
}

/** A script that runs in the background. Disposing of it kills its processes. */
export interface BackgroundScript extends AsyncDisposable {
  output(): string;
  /** Closes the script's standard input, and waits until it has exited. */
  finish(): Promise<unknown>;
}

/** A temporary namespace, which is the default namespace of the scripts that run in it. */
export class KubernetesNamespace {
  readonly name: string = `serf-test-${randomUUID().slice(0, 8)}`;
  readonly #directory = mkdtempSync(join(tmpdir(), "serf-kubernetes-"));
  readonly #env = {
    ...process.env,
    KUBECONFIG: join(this.#directory, "kubeconfig"),
    PATH: `${root}${delimiter}${process.env["PATH"]}`,
  };

  /** @param kubeconfig - selects the cluster. The file is copied, and never changed. */
  static async create(kubeconfig: string): Promise<KubernetesNamespace> {
    const namespace = new KubernetesNamespace();
    await namespace.run(
      `kubectl --kubeconfig="$1" config view --flatten --minify >"$KUBECONFIG"
      kubectl config set-context --current --namespace="$2"
      kubectl create namespace "$2"
      kubectl label namespace "$2" pod-security.kubernetes.io/enforce=restricted`,
      resolve(kubeconfig),
      namespace.name,
    );
    return namespace;
  }

  /** Resolves to the script's output, or rejects if one of its commands fails. */
  async run(script: string, ...args: readonly string[]): Promise<string> {
    const words = [`${SCRIPT_TIMEOUT_S}`, "bash", ...BASH_FLAGS, script, "-", ...args];
    const { stdout } = await promisify(execFile)("timeout", words, { cwd: root, env: this.#env });
    return stdout.trim();
  }

  start(script: string, ...args: readonly string[]): BackgroundScript {
    // `timeout` passes a signal on to all processes of the script.
    const words = [`${3 * SCRIPT_TIMEOUT_S}`, "bash", ...BASH_FLAGS, script, "-", ...args];
    const child = spawn("timeout", words, { cwd: root, env: this.#env });
    const closed = once(child, "close");
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => (output += text));
    }
    return {
      output: () => output,
      finish() {
        child.stdin.end();
        return closed;
      },
      async [Symbol.asyncDispose]() {
        child.kill();
        await closed;
      },
    };
  }

  /** Lists an application's pods, including those that are terminating. */
  async pods(application: string): Promise<string[]> {
    const names = await this.run(
      `kubectl get pods -l app.kubernetes.io/name=${application} -o name`,
    );
    return names.match(/(?<=^pod\/).+/gm) ?? [];
  }

  async delete(): Promise<void> {
    try {
      await this.run(`kubectl delete namespace ${this.name}`);
    } finally {
      rmSync(this.#directory, { recursive: true });
    }
  }
}
