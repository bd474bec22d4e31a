/** Checks that graceful stops neither repeat nor fail a routed request, in random histories. */
import { expect, it } from "vitest";
import { announceService, type RunningSerf, startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { followShards } from "@x/shards";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "web-3", "web-4"];
/** The longest handler, which stays below the 10 s that a leave waits. */
const WORK_LIMIT_MS = 9_000;
const SEED_COUNT = Math.ceil(Number(process.env["SIM_SEEDS"] ?? 20) / 2);

interface Worker {
  readonly serf: RunningSerf;
  readonly stopHandler: () => Promise<void>;
  readonly stopService: () => Promise<void>;
}

const leaveAndClose = ({ serf }: Worker): Promise<void> => serf.leave().then(() => serf.close());

/** The ways to stop that the guides show. */
const STOPS: readonly ((worker: Worker) => Promise<void>)[] = [
  leaveAndClose,
  (worker) => worker.stopHandler().then(() => leaveAndClose(worker)),
  (worker) => worker.stopService(),
];

async function runHistory(seed: number) {
  const latencyMs = [1, 5, 20, 60][seed % 4];
  await using network = createTestNetwork({ seed, latencyMs });
  const { clock } = network;
  const random = network.transport("dice").simulation?.random ?? Math.random;
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)] as Item;
  const sleep = (ms: number) => new Promise<void>((resolve) => clock.startTimer(resolve, ms));
  const workLimitMs = pick([0, 100, 3_000, WORK_LIMIT_MS]);
  const largeShare = pick([0, 0.2, 1]);
  const service = { service: "work" };
  const runs: string[][] = [];
  const workers = new Map<string, Worker>();

  const start = async (name: string): Promise<void> => {
    const transport = network.transport(name);
    const serf = await startSerf({ name, transport, retryJoin: "router" });
    const shutdown = new AbortController();
    const handle = async (_key: string, call: number): Promise<Uint8Array> => {
      runs[call]?.push(name);
      await sleep(random() * workLimitMs);
      return new Uint8Array(random() < largeShare ? 5_000 : 1);
    };
    const answering = followShards(serf, service)
      .query<number, Uint8Array>("work")
      .answer(handle, { signal: shutdown.signal, onProblem() {} });
    const stopHandler = async (): Promise<void> => {
      shutdown.abort();
      await Promise.all([answering, sleep(pick([0, 500]))]);
    };
    const stopService = await announceService(serf, { name: "work", port: 8080 });
    workers.set(name, { serf, stopHandler, stopService });
  };
  const router = await network.start({ name: "router" });
  await network.until(Promise.all(NAMES.map(start)));
  const query = followShards(router, service).query<number, Uint8Array>("work");

  const errors: string[] = [];
  const calls: Promise<unknown>[] = [];
  const callOften = (): void => {
    const [call, atMs] = [runs.push([]) - 1, clock.nowMs()];
    const asked = query.ask(`user:${call}`, call);
    calls.push(asked.catch((error) => errors.push(`call ${call} at ${atMs}: ${String(error)}`)));
    timer = clock.startTimer(callOften, random() * 120);
  };
  let timer = clock.startTimer(callOften, 0);
  const restartSome = async (): Promise<void> => {
    for (let count = 0; count < 3; count += 1) {
      await sleep(random() * 3_000);
      const [name, worker] = pick([...workers]);
      workers.delete(name);
      await pick(STOPS)(worker);
      await sleep(random() ** 2 * 3_000);
      await start(name);
    }
  };
  await network.until(Promise.all([restartSome(), restartSome()]));
  timer.cancel();
  await network.until(Promise.all(calls));
  const notOnce = runs.flatMap((names, call) => (names.length === 1 ? [] : [{ call, names }]));
  return { callCount: calls.length, errors, notOnce };
}

it.each(Array.from({ length: SEED_COUNT }, (_, index) => index + 1))(
  "every request runs once while two members at a time stop and start (seed %i)",
  async (seed) => {
    const { callCount, ...faults } = await runHistory(seed);

    expect(faults).toEqual({ errors: [], notOnce: [] });
    expect(callCount).toBeGreaterThan(20);
  },
);
