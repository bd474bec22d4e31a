/**
 * What stands before the routes of a server, whatever API they belong to: who may ask, what each
 * client sees of the agent, and how much of the server it may take.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterAgent } from "../agent/cluster-agent.ts";
import { type HttpClient, isLimited, type Role } from "./exchange.ts";
import { type HttpLimits, httpLimits, readersShare } from "./http-limits.ts";
import { agentProblem, HttpProblem } from "./problem.ts";
import { readerView } from "./reader-view.ts";
import { ServerLog, type ServerLogOptions } from "./server-log.ts";
import { SiteRules } from "./site-rules.ts";
import { type Closable, type HeldSource, StreamSlots } from "./stream-slots.ts";
import { type Rights, rightsOf, TokenRules, type Tokens } from "./token-rules.ts";
import { Turns } from "./turns.ts";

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
  readonly rights: Rights;
  /** The agent, as far as this client may see it. */
  readonly agent: ClusterAgent;
}

export class HttpGate {
  readonly log: ServerLog;
  readonly limits: HttpLimits;
  /** As the full token sees it. */
  readonly agent: ClusterAgent;
  readonly #readerView: ClusterAgent;
  readonly #turns = new Turns();
  readonly #streams: StreamSlots;
  #sites: SiteRules;
  #tokens: TokenRules;

  constructor(options: HttpGateOptions) {
    this.log = new ServerLog(options);
    this.limits = { ...httpLimits, ...options.limits };
    this.agent = options.agent;
    this.#readerView = readerView(this.agent);
    this.#streams = new StreamSlots(this.limits.streams);
    this.#sites = new SiteRules(options.names);
    this.#tokens = new TokenRules(options);
  }

  get sites(): SiteRules {
    return this.#sites;
  }

  get tokens(): TokenRules {
    return this.#tokens;
  }

  /** Applies other names and tokens to all later requests. */
  changeRules(rules: AccessRules): void {
    this.#sites = new SiteRules(rules.names);
    this.#tokens = new TokenRules(rules);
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
    const agent = isLimited(role) ? this.#readerView : this.agent;
    return { role, rights: rightsOf[role], agent };
  }

  /** As `Turns.take`. */
  takeTurn(): Promise<void> {
    return this.#turns.take();
  }

  /** As `Turns.takeAlone`. */
  takeTurnAlone(): Promise<void> {
    return this.#turns.takeAlone();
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
    this.log.fault(error);
    return new HttpProblem(500, "Internal error in the gateway: see its log for details");
  }
}
