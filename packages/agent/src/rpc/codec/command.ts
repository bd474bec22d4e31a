/**
 * Describes every message of the protocol.
 *
 * The names and the order of the fields are those on the wire, and all existing clients depend on
 * them. `server/` and `client/` convert them to the types that programs use.
 *
 * Source: RPC specification §5 to §8.
 */
import {
  flag,
  float,
  type Format,
  list,
  MsgpackFields,
  MsgpackReader,
  record,
  signed,
  signed64,
  unsigned64,
} from "@x/swim/wire/internal";
import { bin, decodeValue, nullable, str, textMap } from "./rpc-values.ts";

/** The only version of the protocol. Source: RPC specification §1. */
export const IPC_VERSION = 1;

/** After this error, clients expect no body. Source: RPC specification §11 item 2. */
export const AUTHENTICATION_REQUIRED = "Authentication required";

/** After this error, the agent closes the connection. Source: RPC specification §4. */
export const UNSUPPORTED_COMMAND = "Unsupported command";

/** The start of the error for an event that the member refuses with the code `event-limit`. @internal */
export const NO_ROOM = "no room for the event";

/** The types that a description can name, and their values in a program. */
interface Types {
  readonly text: string;
  readonly texts: readonly string[];
  readonly textMap: Readonly<Record<string, string>>;
  readonly groups: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly bytes: Uint8Array;
  readonly payload: Uint8Array | null;
  readonly boolean: boolean;
  readonly uint8: number;
  readonly uint16: number;
  readonly int32: number;
  /** An integer of the reference, as far as a JavaScript number can represent it exactly. */
  readonly int53: number;
  readonly uint64: bigint;
  readonly int64: bigint;
  readonly float64: number;
  readonly vector: readonly number[] | null;
  readonly counts: Readonly<Record<string, number>> | null;
  readonly members: readonly WireMember[];
  readonly coordinate: ValueOf<typeof coordinateFields>;
  readonly keys: KeysResponse;
  readonly serviceResult: ValueOf<typeof serviceResultFields>;
  readonly joinAddresses: readonly ValueOf<typeof joinAddressFields>[];
  readonly missingMembers: readonly ValueOf<typeof missingMemberFields>[];
}

/** The fields of a record, in the reference's order. */
type Fields = Readonly<Record<string, keyof Types>>;

/** The value of a type or of a record. */
type ValueOf<Body extends keyof Types | Fields | null> = Body extends keyof Types
  ? Types[Body]
  : Body extends Fields
    ? { readonly [Name in keyof Body]: Types[Body[Name]] }
    : null;

const memberFields = {
  Name: "text",
  /** Raw IP, 4 or 16 bytes. */
  Addr: "bytes",
  Port: "uint16",
  Tags: "textMap",
  Status: "text",
  ProtocolMin: "uint8",
  ProtocolMax: "uint8",
  ProtocolCur: "uint8",
  DelegateMin: "uint8",
  DelegateMax: "uint8",
  DelegateCur: "uint8",
} as const;
export type WireMember = ValueOf<typeof memberFields>;

const coordinateFields = {
  Vec: "vector",
  Error: "float64",
  Adjustment: "float64",
  Height: "float64",
} as const;

const keysFields = {
  Messages: "textMap",
  /** Base64 key → how many members have it; null unless keys were listed. */
  Keys: "counts",
  NumNodes: "int53",
  NumErr: "int53",
  NumResp: "int53",
} as const;
export type KeysResponse = ValueOf<typeof keysFields>;

/** `Json` is the result, unless `Code` names a refusal and `Message` explains it. */
const serviceResultFields = { Json: "text", Code: "text", Message: "text" } as const;

const joinAddressFields = { Text: "text", Addr: "text", Outcome: "text", Message: "text" } as const;
const missingMemberFields = { Name: "text", Addr: "text" } as const;

/** Headers, and the records of streams. */
const recordFields = {
  /** `Seq` is chosen by the client. */
  requestHeader: { Command: "text", Seq: "uint64" },
  /** An empty `Error` means success. */
  responseHeader: { Seq: "uint64", Error: "text" },
  /** Source: RPC specification §6. */
  memberEvent: { Event: "text", Members: "members" },
  userEvent: {
    Event: "text",
    LTime: "uint64",
    Name: "text",
    Payload: "payload",
    Coalesce: "boolean",
  },
  /** `ID` is counted per connection. `respond` refers to it. */
  queryEvent: { Event: "text", ID: "uint64", LTime: "uint64", Name: "text", Payload: "payload" },
  /** The field that shows which of the three kinds an event is. */
  eventKind: { Event: "text" },
  /** Source: RPC specification §7. */
  log: { Log: "text" },
  /** `Type` is `ack`, `response` or `done`. Source: RPC specification §8. */
  answer: { Type: "text", From: "text", Payload: "payload" },
} as const;

/** The body of each command's request and response. Null means that there is none. */
export const commandBodies = {
  handshake: { request: { Version: "int32" }, response: null },
  auth: { request: { AuthKey: "text" }, response: null },
  event: { request: { Name: "text", Payload: "payload", Coalesce: "boolean" }, response: null },
  "force-leave": { request: { Node: "text", Prune: "boolean" }, response: null },
  join: { request: { Existing: "texts", Replay: "boolean" }, response: { Num: "int32" } },
  members: { request: null, response: { Members: "members" } },
  "members-filtered": {
    request: { Tags: "textMap", Status: "text", Name: "text" },
    response: { Members: "members" },
  },
  tags: { request: { Tags: "textMap", DeleteTags: "texts" }, response: null },
  stream: { request: { Type: "text" }, response: null },
  monitor: { request: { LogLevel: "text" }, response: null },
  stop: { request: { Stop: "uint64" }, response: null },
  leave: { request: null, response: null },
  query: {
    request: {
      FilterNodes: "texts",
      FilterTags: "textMap",
      RequestAck: "boolean",
      RelayFactor: "uint8",
      /** Nanoseconds; 0 is the agent's default. */
      Timeout: "int64",
      Name: "text",
      Payload: "payload",
    },
    response: null,
  },
  respond: { request: { ID: "uint64", Payload: "payload" }, response: null },
  "install-key": { request: { Key: "text" }, response: "keys" },
  "use-key": { request: { Key: "text" }, response: "keys" },
  "remove-key": { request: { Key: "text" }, response: "keys" },
  "list-keys": { request: null, response: "keys" },
  stats: { request: null, response: "groups" },
  "get-coordinate": {
    request: { Node: "text" },
    /** `Ok` says whether the member's coordinate is known. */
    response: { Coord: "coordinate", Ok: "boolean" },
  },
  /** Not in the reference. What has changed in the agent's catalogue; with `Wait`, only the moment of a change. */
  catalogue: { request: { Cursor: "text", Wait: "boolean" }, response: { Json: "text" } },
  /** Not in the reference, which answers an unknown command by closing the connection. */
  readiness: {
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
  },
  /** For operators, and not in the reference either. Each answers with one JSON object. */
  reload: { request: null, response: { Json: "text" } },
  config: { request: null, response: { Json: "text" } },
  doctor: { request: { RpcAddr: "text" }, response: { Json: "text" } },
  /** For the agent's own instances, and not in the reference. An empty text or a 0 means absent. */
  register: {
    request: { Json: "text", ReplaceChecks: "boolean", Limited: "boolean" },
    response: "serviceResult",
  },
  deregister: { request: { ID: "text" }, response: "serviceResult" },
  "deregister-check": { request: { ID: "text" }, response: "serviceResult" },
  heartbeat: {
    request: { ID: "text", Check: "text", State: "text", Output: "text" },
    response: "serviceResult",
  },
  drain: {
    /** `For` is in nanoseconds. */
    request: { Service: "text", ID: "text", Reason: "text", For: "int64", Account: "text" },
    response: "serviceResult",
  },
  "end-drain": { request: { Service: "text", ID: "text" }, response: "serviceResult" },
  instances: { request: null, response: "serviceResult" },
} as const;

const plainCodecs = {
  text: str,
  texts: listOf(str),
  textMap: textMap(str),
  groups: textMap(textMap(str)),
  bytes: bin,
  payload: nullable(bin),
  boolean: flag,
  uint8: signed(0, 0xff),
  uint16: signed(0, 0xffff),
  int32: signed(-0x8000_0000, 0x7fff_ffff),
  int53: signed(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  uint64: unsigned64,
  int64: signed64,
  float64: float,
  vector: nullable(listOf(float)),
  counts: nullable(textMap(signed(0, Number.MAX_SAFE_INTEGER))),
};

/** Contains records, so it is created after the codecs of their fields. */
const codecs: { readonly [Type in keyof Types]: Format<Types[Type]> } = {
  ...plainCodecs,
  members: listOf(recordOf(memberFields, plainCodecs)),
  coordinate: recordOf(coordinateFields, plainCodecs),
  keys: recordOf(keysFields, plainCodecs),
  serviceResult: recordOf(serviceResultFields, plainCodecs),
  joinAddresses: listOf(recordOf(joinAddressFields, plainCodecs)),
  missingMembers: listOf(recordOf(missingMemberFields, plainCodecs)),
};

/** Only the limit for the bytes of a value bounds a list (`frame-codec.ts`). */
function listOf<Item>(item: Format<Item>): Format<readonly Item[]> {
  return list(item, Infinity, "items");
}

/** A record whose properties have the names of its fields. */
function recordOf<Named extends Fields>(
  fields: Named,
  types: Partial<typeof codecs>,
): Format<ValueOf<Named>> {
  const entries = Object.entries(fields).map(([name, type]) => [name, [name, types[type]]]);
  return record<ValueOf<Named>>(Object.fromEntries(entries));
}

function codecOf(body: keyof Types | Fields | null): Format<unknown> | null {
  if (typeof body === "string") return codecs[body];
  return body === null ? null : recordOf(body, codecs);
}

type Records = typeof recordFields;

// The compiler cannot see that each codec fits its description, so the two tables below are cast.

/** The codecs of headers and of the records of streams. */
export const recordCodecs: { readonly [Name in keyof Records]: Format<ValueOf<Records[Name]>> } =
  Object.fromEntries(
    Object.entries(recordFields).map(([name, fields]) => [name, codecOf(fields)]),
  ) as never;

export type RequestHeader = ValueOf<Records["requestHeader"]>;
export type ResponseHeader = ValueOf<Records["responseHeader"]>;
/** An answer to a query. */
export type AnswerRecord = ValueOf<Records["answer"]>;

type Bodies = typeof commandBodies;

export type CommandName = keyof Bodies;
export type RequestBody<C extends CommandName> = ValueOf<Bodies[C]["request"]>;
export type ResponseBody<C extends CommandName> = ValueOf<Bodies[C]["response"]>;
/** The commands for the agent's own instances. */
export type ServiceCommand = {
  [C in CommandName]: Bodies[C]["response"] extends "serviceResult" ? C : never;
}[CommandName];
export type QueryRequest = RequestBody<"query">;
export type MembersResponse = ResponseBody<"members">;

/** A request with its body. `command` distinguishes the types. */
export type Request = {
  readonly [C in CommandName]: { readonly command: C; readonly body: RequestBody<C> };
}[CommandName];

interface CommandCodecs<C extends CommandName> {
  readonly request: RequestBody<C> extends null ? null : Format<RequestBody<C>>;
  readonly response: ResponseBody<C> extends null ? null : Format<ResponseBody<C>>;
}

/** The codecs for the bodies of each command. */
export const commandCodecs: { readonly [C in CommandName]: CommandCodecs<C> } = Object.fromEntries(
  Object.entries(commandBodies).map(([name, { request, response }]) => [
    name,
    { request: codecOf(request), response: codecOf(response) },
  ]),
) as never;

export function isCommandName(name: string): name is CommandName {
  return Object.hasOwn(commandCodecs, name);
}

/** A command's name for the log: shortened and on one line, since any client can choose it. */
export function shownCommand(name: string): string {
  return name.slice(0, 64).replaceAll(/\p{Cc}/gu, "?");
}

/** @throws {WireError} if the value is not the body of this command. */
export function decodeRequest(command: CommandName, value: Uint8Array): Request {
  // The table assigns each command its codec, but the compiler cannot infer the type here.
  const codec = commandCodecs[command].request as Format<unknown>;
  return { command, body: decodeValue(codec, value) } as Request;
}

const requestHeaderFields = new MsgpackFields(Object.keys(recordFields.requestHeader));
const responseHeaderFields = new MsgpackFields(Object.keys(recordFields.responseHeader));

/**
 * Decodes a request header. Fields that have not changed may be missing: as in the reference, they
 * keep their previous value.
 *
 * Source: RPC specification §2, last rule.
 *
 * @returns `namesNothing` for a map without these keys: an unexpected body (§11 item 3).
 * @throws {WireError} if the value is not a header.
 */
export function decodeRequestHeader(
  value: Uint8Array,
  previous: RequestHeader,
): RequestHeader & { readonly namesNothing: boolean } {
  const reader = new MsgpackReader(value);
  if (reader.takeNil()) return { Command: "", Seq: 0n, namesNothing: false };
  let { Command, Seq } = previous;
  let namesNothing = true;
  reader.readRecord(requestHeaderFields, (index) => {
    namesNothing = false;
    if (index === 0) Command = reader.readString();
    else Seq = reader.readUnsigned64();
  });
  return { Command, Seq, namesNothing };
}

/** @returns `undefined` for a value without these keys: an unexpected body. */
export function decodeResponseHeader(value: Uint8Array): ResponseHeader | undefined {
  const reader = new MsgpackReader(value);
  let Seq = 0n;
  let error = "";
  let namesNothing = true;
  reader.readRecord(responseHeaderFields, (index) => {
    namesNothing = false;
    if (index === 0) Seq = reader.readUnsigned64();
    else error = reader.readString();
  });
  return namesNothing ? undefined : { Seq, Error: error };
}
