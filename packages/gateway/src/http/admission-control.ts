/** Admission control for both HTTP APIs: authentication, redaction and resource limits. */
import { setTimeout as delay } from "node:timers/promises";
import { type Optional, withoutUndefined } from "@x/support";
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

/** The tokens and host names that the server accepts. */
export interface AccessRules extends Tokens {
  /** Host names that requests may use, besides `localhost` and IP addresses. */
  readonly names: readonly string[];
}

export interface HttpGateOptions extends AccessRules, ServerLogOptions {
  readonly agent: ClusterAgent;
  /** Overrides for the default limits. */
  readonly limits?: Optional<HttpLimits> | undefined;
}

/** The access granted to an authenticated client. */
export interface Admission {
  readonly role: Role;
  readonly permissions: Permissions;
  /** The agent, redacted according to the client's permissions. */
  readonly agent: ClusterAgent;
}

export class HttpGate {
  readonly log: ServerLog;
  readonly limits: HttpLimits;
  /** The unredacted agent. */
  readonly agent: ClusterAgent;
  readonly #redactedAgent: ClusterAgent;
  readonly #timeSlicer = new TimeSlicer();
  readonly #streams: StreamLimiter;
  #sites: OriginPolicy;
  #tokens: TokenAuth;

  constructor(options: HttpGateOptions) {
    this.log = new ServerLog(options);
    this.limits = { ...httpLimits, ...withoutUndefined(options.limits) };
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

  /** Replaces the allowed host names and the tokens for subsequent requests. */
  changeRules(rules: AccessRules): void {
    this.#sites = new OriginPolicy(rules.names);
    this.#tokens = new TokenAuth(rules);
  }

  /**
   * Authenticates a request by its `Authorization: Bearer TOKEN` header.
   *
   * @throws {HttpProblem} 401, which is delayed for a wrong token to slow down guessing.
   * @throws {HttpProblem} 503 if the read and services tokens are at their connection limit.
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

  /** Returns the access that a token with this role grants, without authenticating anyone. */
  admission(role: Role): Admission {
    const agent = isLimited(role) ? this.#redactedAgent : this.agent;
    return { role, permissions: permissionsOf[role], agent };
  }

  /** Waits for a time slice, so that request handling does not starve the event loop. */
  waitForTimeSlice(): Promise<void> {
    return this.#timeSlicer.take();
  }

  /**
   * Like `waitForTimeSlice`, but always yields to the event loop first. If several requests resume
   * at the same moment, this makes them build their responses one at a time.
   */
  yieldThenWaitForTimeSlice(): Promise<void> {
    return this.#timeSlicer.yieldThenTake();
  }

  /**
   * Opens a stream by calling `open`. The stream counts against the limit on open streams until it
   * is released or the client disconnects.
   */
  hold<Source extends Closable>(
    client: HttpClient,
    open: () => Source | Promise<Source>,
  ): Promise<HeldSource<Source>> {
    client.watchForEnd();
    return this.#streams.hold(open, {
      disconnected: client.disconnected,
      isReader: isLimited(client.role),
    });
  }

  /** Converts an error for the client. Unexpected errors are logged and become a generic 500. */
  problemOf(error: unknown): HttpProblem {
    const problem = agentProblem(error);
    if (problem !== undefined) return problem;
    this.log.logError(error);
    return new HttpProblem(500, "Internal error in the gateway: see its log for details");
  }
}
