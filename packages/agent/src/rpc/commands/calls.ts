/**
 * The commands that the reference does not have. Each is declared here, and nowhere else.
 *
 * The RPC server, `RpcClient.call` and the gateway's `ClusterAgent.call` all read this table. Clients
 * load it too, so a handler takes what it needs from its host, and imports nothing large.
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
 * What a token must allow, over RPC and over HTTP. Every token may `read`, so nothing with a secret
 * may need only that. `services` is to register, report and drain on the agent itself, and `logs` is to
 * see its log, its commands and its settings.
 */
export type Permission = "read" | "services" | "change" | "keys" | "logs";

/** What handlers work with. */
export interface CallHost {
  /** The `Agent` itself. Add to this type what a new handler needs of it. */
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
   * Signals that the catalogue has a consumer, so it holds service documents from now on and the
   * log can use them.
   */
  noteCatalogueReader(): void;
  readiness(): Readiness;
}

/** A `CataloguePage`, as far as it is read here. */
interface Page {
  readonly knowledge?: AgentKnowledge;
}

/** What the RPC server adds for the calls about instances. */
export interface ServiceCaller {
  /** It has the token for services. */
  readonly isLimited: boolean;
  /** @throws {ServiceError} if the text is not JSON. */
  readonly readEntries: (json: string) => readonly ServiceInput[];
}

/**
 * The request of a call, with the types of its fields.
 *
 * Do not take it apart in the list of parameters: the compiler would need the table while it reads it.
 */
interface Sent<Name> {
  readonly fields: Name extends CallName ? CallFields<Name> : never;
}

/** An entry of the table. */
interface Call<Given, Caller> {
  readonly needs: Permission;
  /** An empty text or a 0 means absent. */
  readonly request: BodySchema;
  /** `json` takes any object that `run` returns. `serviceResult` also carries a `ServiceError`. */
  readonly response: BodySchema;
  /** The client gets the message of an error. */
  readonly run: (host: CallHost, sent: Given, caller: Caller) => object | Promise<object>;
  /** The result without secrets, for the read token and the token for services. */
  hide?(result: object): object;
}

/** To add one, see CONTRIBUTING.md. An entry that lacks something is reported in `callOf`. */
export const calls = {
  /** What has changed in the agent's catalogue; with `Wait`, only the moment of a change. */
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
  // The agent checks every value of the next calls, so they are passed on as they have come.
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
      warned((options) => services.deregister(sent.fields.ID, options)),
  },
  "deregister-check": {
    needs: "services",
    request: { ID: "text" },
    response: "serviceResult",
    run: ({ services }: CallHost, sent: Sent<"deregister-check">): Promise<object> =>
      warned((options) => services.deregisterCheck(sent.fields.ID, options)),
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
      return warned((options) => services.heartbeat(heartbeat, options));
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

/** The gateway makes calls with JSON for any of its clients, so these learn nothing of their caller. */
type CallerOf<Name> = Name extends CallWith<"json"> ? undefined : ServiceCaller;

/** An entry without the types of its fields. Here the compiler checks that every entry is complete. */
export function callOf<Name extends CallName>(
  name: Name,
): Call<{ readonly fields: unknown }, CallerOf<Name>> {
  const checked: { readonly [Each in CallName]: Call<Sent<Each>, CallerOf<Each>> } = calls;
  return checked[name] as never;
}

/** The result of a call that has none of its own. Earlier clients skip it. */
async function warned(
  run: (options: { readonly onWarning: (text: string) => void }) => Promise<void>,
): Promise<object> {
  const warnings: string[] = [];
  await run({ onWarning: (text) => warnings.push(text) });
  return warnings.length === 0 ? {} : { warnings };
}
