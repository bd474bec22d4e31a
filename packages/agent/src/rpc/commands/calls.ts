/**
 * The table of "calls", which are the RPC commands that we add to HashiCorp Serf's protocol. Each
 * call is declared only here.
 *
 * The RPC server, `RpcClient.call` and the gateway's `ClusterAgent.call` all read this table.
 * Handlers get their dependencies from `CallHost` instead of importing them, because clients load
 * this file too and should not have to load the agent's large modules.
 */
import type { CheckState } from "@x/serf/services";
import type { LocalSerf } from "@x/serf/node";
import type { ServiceCalls, ServiceInput } from "@x/services/internal";
import type { CompleteAgentConfig } from "../../config/agent-config.ts";
import type { ReloadOutcome } from "../../config/config-reload.ts";
import type { ShownConfig } from "../../config/redacted-config.ts";
import { hasJoinCommand, redactJoinCommand } from "../../formats/redact-commands.ts";
import type { AgentKnowledge, Readiness } from "../../readiness.ts";
import type { BodySchema, ValueOf } from "../codec/body-schema.ts";

/**
 * A permission required by an RPC command or HTTP route. Every token has `read`, so `read` must
 * never expose a secret. `services` covers local registration, heartbeats and drains. `logs` covers
 * the agent's log, shell commands and settings.
 */
export type Permission = "read" | "services" | "change" | "keys" | "logs";

/** The agent functionality available to call handlers. */
export interface CallHost {
  /** The `Agent` itself. Extend this type if a new handler needs more of its properties. */
  readonly runningAgent: { readonly serf: LocalSerf; readonly config: CompleteAgentConfig };
  readonly operator: {
    reload(): Promise<ReloadOutcome>;
    config(): ShownConfig;
    diagnose(rpcAddress?: string): Promise<object>;
  };
  readonly services: Required<ServiceCalls>;
  readonly catalogue: {
    page(cursor: string): Required<Page>;
    waitAfter(cursor: string): Promise<void>;
  };
  /**
   * Called when a client reads the catalogue. From then on the catalogue fetches service documents,
   * so the agent can log instance changes from the catalogue instead of from member tags.
   */
  noteCatalogueReader(): void;
  readiness(): Readiness;
}

/** The subset of `CataloguePage` that this file uses. */
interface Page {
  readonly knowledge?: AgentKnowledge;
}

/** Extra context that the RPC server passes to the service commands. */
export interface ServiceCaller {
  /** Whether the caller has restricted access, as a client with the services token does. */
  readonly isLimited: boolean;
  /**
   * Parses the service definitions in a `register` request.
   *
   * @throws {ServiceError} if the string is not valid JSON.
   */
  readonly readEntries: (json: string) => readonly ServiceInput[];
}

/**
 * The request of a call, with the types of its fields.
 *
 * Do not destructure it in a parameter list, because that makes the type of `calls` circular.
 */
interface Sent<Name> {
  readonly fields: Name extends CallName ? CallFields<Name> : never;
}

/** An entry in the `calls` table, which declares one command. */
interface Call<Given, Caller> {
  readonly needs: Permission;
  /** The request schema. An empty string or 0 means that a field is omitted. */
  readonly request: BodySchema;
  /**
   * The response schema. With `json`, the result of `run` is sent as a JSON string. `serviceResult`
   * does the same, and can also carry the code and message of a `ServiceError`.
   */
  readonly response: BodySchema;
  /** Executes the call. If it throws, the client receives the error's message. */
  readonly run: (host: CallHost, sent: Given, caller: Caller) => object | Promise<object>;
  /** Redacts secrets from the result for clients with the read token or services token. */
  hide?(result: object): object;
}

/**
 * The call table. See CONTRIBUTING.md to add a call. An incomplete entry causes a compile error in
 * `callOf`.
 */
export const calls = {
  /**
   * Returns the catalogue changes after `Cursor`. With `Wait`, it instead long-polls for a change
   * and returns no data.
   */
  catalogue: {
    needs: "read",
    request: { Cursor: "text", Wait: "boolean" },
    response: "json",
    run(host: CallHost, sent: Sent<"catalogue">): Page | Promise<Page> {
      const { catalogue } = host;
      const { Cursor, Wait } = sent.fields;
      if (Wait) return catalogue.waitAfter(Cursor).then(() => ({}));
      host.noteCatalogueReader();
      return catalogue.page(Cursor);
    },
    hide({ knowledge, ...page }: Page): Page {
      if (knowledge === undefined) return page;
      return { ...page, knowledge: { ...knowledge, reason: redactJoinCommand(knowledge.reason) } };
    },
  },
  readiness: {
    needs: "read",
    request: null,
    response: {
      Ready: "boolean",
      Reason: "text",
      ToldWhereToJoin: "boolean",
      MetOthers: "boolean",
      InDoubt: "boolean",
      JoinAddresses: "joinAddresses",
      MissingMembers: "missingMembers",
      Suspects: "texts",
    },
    run(host: CallHost): WireReadiness {
      const readiness = host.readiness();
      return {
        Ready: readiness.isReady,
        Reason: readiness.reason,
        ToldWhereToJoin: readiness.isToldWhereToJoin,
        MetOthers: readiness.hasMetOthers,
        InDoubt: readiness.isInDoubt,
        JoinAddresses: readiness.joinAddresses.map(({ text, address, kind, message }) => {
          return { Text: text, Addr: address, Outcome: kind, Message: message };
        }),
        MissingMembers: readiness.missingMembers.map(({ name, address }) => {
          return { Name: name, Addr: address };
        }),
        Suspects: readiness.suspects,
      };
    },
    hide: (readiness: WireReadiness): WireReadiness => ({
      ...readiness,
      Reason: redactJoinCommand(readiness.Reason),
      JoinAddresses: readiness.JoinAddresses.map((outcome) => ({
        ...outcome,
        Text: redactJoinCommand(outcome.Text),
        Message: hasJoinCommand(outcome.Text) ? "" : redactJoinCommand(outcome.Message),
      })),
    }),
  },
  /** For `serf keys`: the names of the members that have left, the most recent first. */
  "left-members": {
    needs: "keys",
    request: null,
    response: "json",
    run: ({ runningAgent }: CallHost): { readonly names: readonly string[] } => ({
      names: runningAgent.serf.leftNames ?? [],
    }),
  },
  reload: {
    needs: "change",
    request: null,
    response: "json",
    run: ({ operator }: CallHost): Promise<ReloadOutcome> => operator.reload(),
  },
  config: {
    needs: "logs",
    request: null,
    response: "json",
    run: ({ operator }: CallHost): ShownConfig => operator.config(),
  },
  doctor: {
    needs: "logs",
    request: { RpcAddr: "text" },
    response: "json",
    run: ({ operator }: CallHost, sent: Sent<"doctor">): Promise<object> =>
      operator.diagnose(sent.fields.RpcAddr || undefined),
  },
  // The following calls pass their fields through unchecked, because the agent validates them.
  register: {
    needs: "services",
    request: { Json: "text", ReplaceChecks: "boolean", Limited: "boolean" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"register">, caller: ServiceCaller): Promise<object> =>
      services.register(caller.readEntries(sent.fields.Json), {
        replacesChecks: sent.fields.ReplaceChecks,
        isLimited: sent.fields.Limited || caller.isLimited,
      }),
  },
  deregister: {
    needs: "services",
    request: { ID: "text" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"deregister">): Promise<object> =>
      collectWarnings((options) => services.deregister(sent.fields.ID, options)),
  },
  "deregister-check": {
    needs: "services",
    request: { ID: "text" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"deregister-check">): Promise<object> =>
      collectWarnings((options) => services.deregisterCheck(sent.fields.ID, options)),
  },
  heartbeat: {
    needs: "services",
    request: { ID: "text", Check: "text", State: "text", Output: "text" },
    response: "serviceResult",
    run({ services }: CallHost, sent: Sent<"heartbeat">): Promise<object> {
      const heartbeat = {
        id: sent.fields.ID || undefined,
        check: sent.fields.Check || undefined,
        state: (sent.fields.State as CheckState | "") || undefined,
        output: sent.fields.Output,
      };
      return collectWarnings((options) => services.heartbeat(heartbeat, options));
    },
  },
  drain: {
    needs: "services",
    /** `For` is in nanoseconds. */
    request: { Service: "text", ID: "text", Reason: "text", For: "int64", Account: "text" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"drain">): Promise<object> =>
      services.drain({
        service: sent.fields.Service || undefined,
        id: sent.fields.ID || undefined,
        reason: sent.fields.Reason,
        forMs: sent.fields.For === 0n ? undefined : Number(sent.fields.For) / 1e6,
        account: sent.fields.Account || undefined,
      }),
  },
  "end-drain": {
    needs: "services",
    request: { Service: "text", ID: "text" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"end-drain">): Promise<object> =>
      services.endDrain({
        service: sent.fields.Service || undefined,
        id: sent.fields.ID || undefined,
      }),
  },
  instances: {
    needs: "services",
    request: null,
    response: "serviceResult",
    run: ({ services }: CallHost): Promise<object> => services.list(),
  },
} as const;

type Calls = typeof calls;
interface WireReadiness extends ValueOf<Calls["readiness"]["response"]> {}

export type CallName = keyof Calls;
/** The names of the calls with this kind of response. */
export type CallWith<Response> = {
  [Name in CallName]: Calls[Name]["response"] extends Response ? Name : never;
}[CallName];
export type CallFields<Name extends CallName> = ValueOf<Calls[Name]["request"]>;
export type CallResult<Name extends CallName> = Awaited<ReturnType<Calls[Name]["run"]>>;

/**
 * The type of a handler's `caller` argument. It is `undefined` for calls with a `json` response,
 * because the gateway also makes those calls, on behalf of any of its clients.
 */
type CallerOf<Name> = Name extends CallWith<"json"> ? undefined : ServiceCaller;

/**
 * Returns the table entry for a call, with the types of its request fields erased. Assigning
 * `calls` to `checked` makes the compiler verify every entry.
 */
export function callOf<Name extends CallName>(
  name: Name,
): Call<{ readonly fields: unknown }, CallerOf<Name>> {
  const checked: { readonly [Each in CallName]: Call<Sent<Each>, CallerOf<Each>> } = calls;
  return checked[name] as never;
}

/**
 * Runs an operation that has no result, and returns the warnings that it emits as `{ warnings }`.
 * Older clients ignore this result.
 */
async function collectWarnings(
  run: (options: { readonly onWarning: (text: string) => void }) => Promise<void>,
): Promise<object> {
  const warnings: string[] = [];
  await run({ onWarning: (text) => warnings.push(text) });
  return warnings.length === 0 ? {} : { warnings };
}
