/**
 * What stands before the routes of a server, whatever API they belong to: who may ask, what each
 * client sees of the agent, and how much of the server it may take.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterAgent } from "../agent/cluster-agent.ts";
import { type HttpClient, isLimited, type Role } from "./request-response.ts";
import { type HttpLimits, httpLimits, readersShare } from "./http-limits.ts";
import { agentProblem, HttpProblem } from "./problem-details.ts";
import { redactedAgent } from "./redacted-agent.ts";
import { ServerLog, type ServerLogOptions } from "./server-log.ts";
import { OriginPolicy } from "./origin-policy.ts";
import { type Closable, type HeldSource, StreamLimiter } from "./stream-limiter.ts";
import { type Permissions, permissionsOf, TokenAuth, type Tokens } from "./token-auth.ts";
import { TimeSlicer } from "./time-slicer.ts";

/** Who may use the API. */
export interface AccessRules extends Tokens {
  /** Host names that requests may use, besides `localhost` and IP addresses. */
  readonly names: readonly string[];
}

export interface HttpGateOptions extends AccessRules, ServerLogOptions {
  readonly agent: ClusterAgent;
  readonly limits?: Partial<HttpLimits> | undefined;
}

/** What a client gets for its token. */
export interface Admission {
  readonly role: Role;
  readonly rights: Permissions;
  /** The agent, as far as this client may see it. */
  readonly agent: ClusterAgent;
}

export class HttpGate {
  readonly log: ServerLog;
  readonly limits: HttpLimits;
  /** As the full token sees it. */
  readonly agent: ClusterAgent;
  readonly #redactedAgent: ClusterAgent;
  readonly #timeSlicer = new TimeSlicer();
  readonly #streams: StreamLimiter;
  #sites: OriginPolicy;
  #tokens: TokenAuth;

  constructor(options: HttpGateOptions) {
    this.log = new ServerLog(options);
    this.limits = { ...httpLimits, ...options.limits };
    this.agent = options.agent;
    this.#redactedAgent = redactedAgent(this.agent);
    this.#streams = new StreamLimiter(this.limits.streams);
    this.#sites = new OriginPolicy(options.names);
    this.#tokens = new TokenAuth(options);
  }

  get sites(): OriginPolicy {
    return this.#sites;
  }

  get tokens(): TokenAuth {
    return this.#tokens;
  }

  /** Applies other names and tokens to all later requests. */
  changeRules(rules: AccessRules): void {
    this.#sites = new OriginPolicy(rules.names);
    this.#tokens = new TokenAuth(rules);
  }

  /**
   * Checks the token of a request.
   *
   * @param authorization - the header: `Bearer TOKEN`.
   * @throws {HttpProblem} 401; for a wrong token only after a delay, so that guessing is slow. 503 if
   *   the read token has all the connections that it may have.
   */
  async admit(client: HttpClient, authorization: string | undefined): Promise<Admission> {
    const role = this.#tokens.roleOf(authorization);
    if (role === "wrong-token") {
      this.log.warn(`Rejected an invalid token from ${client.address}`);
      await delay(this.limits.wrongTokenMs, undefined, { ref: false });
    }
    if (role === "wrong-token" || role === "no-token") throw this.#tokens.refusal(role);
    if (!client.takeRole(role)) {
      const count = readersShare(this.limits.connections);
      const text = `The read and services tokens have reached their shared limit of ${count} connections: close a connection, or use another agent`;
      throw new HttpProblem(503, text, { headers: { connection: "close" } });
    }
    return this.admission(role);
  }

  /** What a role gets, without any check. */
  admission(role: Role): Admission {
    const agent = isLimited(role) ? this.#redactedAgent : this.agent;
    return { role, rights: permissionsOf[role], agent };
  }

  /** As `Turns.take`. */
  takeTurn(): Promise<void> {
    return this.#timeSlicer.take();
  }

  /** As `Turns.takeAlone`. */
  takeTurnAlone(): Promise<void> {
    return this.#timeSlicer.takeAlone();
  }

  /** As `StreamSlots.hold`, for a request that lasts as long as its client waits. */
  hold<Source extends Closable>(
    client: HttpClient,
    open: () => Source | Promise<Source>,
  ): Promise<HeldSource<Source>> {
    client.watchForEnd();
    return this.#streams.hold(open, { gone: client.gone, isReader: isLimited(client.role) });
  }

  /** What a client is told of an error. An unexpected one is logged instead. */
  problemOf(error: unknown): HttpProblem {
    const problem = agentProblem(error);
    if (problem !== undefined) return problem;
    this.log.logError(error);
    return new HttpProblem(500, "Internal error in the gateway: see its log for details");
  }
}
