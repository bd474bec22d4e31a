/**
 * Injects a fault into a service, and counts the requests that fail through `serviceClient` and
 * through undici's `BalancedPool`. Both clients run at the same time.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startSerf } from "@x/serf/node";
import { instanceAddress } from "@x/serf/services";
import { type FollowedServices, followServices, serviceClient } from "@x/serf/services/node";
import { until } from "@x/test-support";
import { BalancedPool, interceptors } from "undici";

const INSTANCE_COUNT = 3;
const ATTEMPT_TIMEOUT_MS = 1_000;
const CALL_INTERVAL_MS = 20;
const FAULT_MS = 8_000;

type Fault = (
  instances: readonly ChildProcess[],
  startInstance: () => Promise<void>,
) => Promise<void>;

const signalOne =
  (signal: NodeJS.Signals): Fault =>
  async ([first]) => {
    first?.kill(signal);
    await sleep(FAULT_MS);
  };

export const FAULTS: Readonly<Record<string, Fault>> = {
  "An instance is killed": signalOne("SIGKILL"),
  "An instance freezes": signalOne("SIGSTOP"),
  "An instance answers 503": signalOne("SIGUSR2"),
  async "Rolling deploy"(instances, startInstance) {
    for (const instance of instances) {
      instance.kill("SIGTERM");
      await once(instance, "exit");
      await startInstance();
    }
  },
};

export interface CallRecord {
  readonly client: string;
  readonly method: string;
  readonly isOk: boolean;
  readonly ranTwice: boolean;
}

/** Sends a request, reads the body, and returns the status. */
type Send = (request: { method: string; body: string | null }) => Promise<number>;

/** Starts a fresh cluster, and sends calls through both clients until the fault is over. */
export async function runFault(fault: Fault): Promise<CallRecord[]> {
  const directory = mkdtempSync(join(tmpdir(), "serf-bench-"));
  const postLog = join(directory, "posts");
  await using serf = await startSerf({ name: "client", bind: "127.0.0.1:0" });
  const services = await followServices(serf);
  const pool = followingPool(services);
  const instances: ChildProcess[] = [];
  const startInstance = async (): Promise<void> => {
    const name = `stock-${instances.length}`;
    const seed = `127.0.0.1:${serf.localMember.endpoint.port}`;
    const script = join(import.meta.dirname, "instance.mjs");
    instances.push(spawn(process.execPath, [script, name, seed, postLog], { stdio: "inherit" }));
    await until(() => services.instancesOn(name).length > 0, 30_000);
  };
  try {
    await Promise.all(Array.from({ length: INSTANCE_COUNT }, startInstance));
    const clients = { serviceClient: throughClient(services), BalancedPool: throughPool(pool) };
    const calls = await callDuring(
      clients,
      sleep(1_000).then(() => fault([...instances], startInstance)),
    );
    const posts = readFileSync(postLog, "utf8").split("\n").map(Number).slice(0, -1);
    return calls.map((call, id) => ({
      ...call,
      ranTwice: posts.indexOf(id) !== posts.lastIndexOf(id),
    }));
  } finally {
    for (const instance of instances) instance.kill("SIGKILL");
    await services.close();
    await pool.destroy();
    rmSync(directory, { recursive: true });
  }
}

/**
 * Sends requests through every client at a fixed rate until `fault` settles (open-loop load). The
 * body of each POST is the call's index in the returned array, so that a POST that ran twice can be
 * found in the instances' log.
 */
async function callDuring(clients: Record<string, Send>, fault: Promise<void>) {
  const calls: Promise<Omit<CallRecord, "ranTwice">>[] = [];
  const timer = setInterval(() => {
    const method = Math.random() < 0.5 ? "GET" : "POST";
    for (const [client, send] of Object.entries(clients)) {
      const status = send({ method, body: method === "POST" ? `${calls.length}\n` : null });
      calls.push(status.catch(() => 0).then((code) => ({ client, method, isOk: code === 200 })));
    }
  }, CALL_INTERVAL_MS);
  await fault.finally(() => clearInterval(timer));
  return Promise.all(calls);
}

function throughClient(services: FollowedServices): Send {
  const stock = serviceClient(services, "stock", { attemptTimeoutMs: ATTEMPT_TIMEOUT_MS });
  return async (request) => {
    const response = await stock.fetch("/", request);
    await response.text();
    return response.status;
  };
}

function throughPool(pool: BalancedPool): Send {
  const errorCodes = [
    "ECONNRESET",
    "ECONNREFUSED",
    "EPIPE",
    "UND_ERR_SOCKET",
    "UND_ERR_HEADERS_TIMEOUT",
  ];
  const retrying = pool.compose(interceptors.retry({ errorCodes }));
  return async (request) => {
    const { statusCode, body } = await retrying.request({ ...request, path: "/" });
    await body.text();
    return statusCode;
  };
}

/**
 * Creates a `BalancedPool` whose upstreams are kept in sync with the `stock` instances that should
 * receive traffic.
 */
function followingPool(services: FollowedServices): BalancedPool {
  const pool = new BalancedPool([], { headersTimeout: ATTEMPT_TIMEOUT_MS });
  services.subscribe(() => {
    const origins = (services.service("stock")?.serving ?? []).map(
      (each) => `http://${instanceAddress(each)}`,
    );
    for (const origin of origins) pool.addUpstream(origin);
    for (const origin of pool.upstreams) if (!origins.includes(origin)) pool.removeUpstream(origin);
  });
  return pool;
}
