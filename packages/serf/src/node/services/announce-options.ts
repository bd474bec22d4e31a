/** The options of `announceService`. */
import type { Server } from "node:net";
import type { CheckState } from "@x/services";
import { isCheckState } from "@x/services/internal";
import {
  type ArgumentKind,
  argumentKinds,
  checkAllOptions,
  checkArgument,
} from "../../core/arguments.ts";
import type { Tags } from "../../member.ts";

/**
 * A service definition with the same fields as in an agent's configuration, plus health check and
 * shutdown options.
 */
export interface AnnounceServiceOptions {
  /** The service name. */
  readonly name: string;
  /**
   * A server from `node:http`, `node:net` or a similar module, on which you have called `listen`.
   * The service is announced with the server's port as soon as the server is listening. Stopping
   * the service closes the server.
   */
  readonly server?: Server | undefined;
  /** The port of the instance. Default: the port of `server`. */
  readonly port?: number | undefined;
  /** The instance ID, which must be unique on this member. Default: the service name. */
  readonly id?: string | undefined;
  /** The address of the instance. Default: the member's address. */
  readonly address?: string | undefined;
  /** The instance's tags. */
  readonly tags?: readonly string[] | undefined;
  /** The instance's key-value metadata. */
  readonly meta?: Tags | undefined;
  /** The load-balancing weight of the instance. Default 1. */
  readonly weight?: number | undefined;
  /**
   * The health check function, which may be async. It can return `passing`, `warning` or `critical`
   * to give the state explicitly.
   *
   * The check fails if it throws or times out. It also fails if it returns `false`, `null`, 0, an
   * empty string, an error, or a `fetch` response that is not `ok`. Any other result passes,
   * including `undefined`.
   *
   * The first result applies immediately. After that, it takes two consecutive results to change
   * the state.
   */
  readonly check?: ((signal: AbortSignal) => unknown) | undefined;
  /** The delay between runs of `check` in milliseconds. Default 1,000. */
  readonly checkIntervalMs?: number | undefined;
  /** The timeout for `check` in milliseconds, after which its signal is aborted. Default 1,000. */
  readonly checkTimeoutMs?: number | undefined;
  /**
   * The initial health state, which `setServiceState` can change later. The instance is announced
   * with the worse of this state and the result of `check`. Default `passing`.
   */
  readonly state?: CheckState | undefined;
  /**
   * How long a graceful shutdown waits after draining the member, in milliseconds. This gives
   * clients time to stop sending traffic. Clients that use `followShards` need up to a second.
   * Default 1,500.
   */
  readonly drainMs?: number | undefined;
  /**
   * How long a graceful shutdown lets the open requests and WebSockets of `server` finish, in
   * milliseconds. This period starts after `drainMs`. Default 10,000.
   */
  readonly finishMs?: number | undefined;
  /**
   * Called after `drainMs` of a graceful shutdown, so that you can close idle WebSockets or hand
   * over state. It is called once, normally just after `server` has stopped listening. A server that
   * another instance uses stays open. The shutdown waits up to `finishMs` for a returned promise. An
   * error causes a process warning, and the shutdown continues.
   */
  readonly onDrained?: (() => unknown) | undefined;
}

const { callback, number, record, text, texts } = argumentKinds;

/** Validates a health state that the application passes as an argument or option. */
export const stateKind: ArgumentKind = {
  expected: '"passing", "warning" or "critical"',
  accepts: isCheckState,
};

const PERIOD: ArgumentKind = {
  expected: "a finite number of milliseconds above 0",
  accepts: (value) => Number.isFinite(value) && Number(value) > 0,
};

const KINDS: Readonly<Record<keyof AnnounceServiceOptions, ArgumentKind>> = {
  name: text,
  server: {
    expected: "a node:http or node:net server, such as Fastify's app.server",
    accepts: (value) => ["address", "on"].every((key) => callback.accepts(Object(value)[key])),
  },
  port: number,
  id: text,
  address: text,
  tags: texts,
  meta: record,
  weight: number,
  check: { ...callback, expected: "a function (other kinds of health check require an agent)" },
  checkIntervalMs: PERIOD,
  checkTimeoutMs: PERIOD,
  state: stateKind,
  drainMs: number,
  finishMs: number,
  onDrained: callback,
};

/**
 * Matches unsupported options that a caller would expect to affect routing, such as Consul's
 * `weights`. Ignoring them could send traffic to the wrong instances, so they cause an error. Other
 * unknown options cause a warning.
 */
const UNSUPPORTED_KEYS =
  /^(checks|health_?check|weights|fail_?open|tagged_?addresses|socket_?path)$/i;

/**
 * Validates the options of `announceService`. Most unknown options only cause a warning.
 * Applications often share one options object between several functions, so extra keys need not be
 * a mistake.
 *
 * @throws {TypeError} if an option has the wrong type or matches `UNSUPPORTED_KEYS`.
 */
export function checkAnnounceOptions(options: AnnounceServiceOptions): void {
  checkAllOptions("announceService", options, KINDS, UNSUPPORTED_KEYS);
  checkArgument("name", options.name, text);
  if (options.check === undefined && (options.checkIntervalMs ?? options.checkTimeoutMs)) {
    throw new TypeError("checkIntervalMs and checkTimeoutMs require the check option");
  }
}
