/** An instance of a service as the key `services`, the flag `-service` and `register` declare it. */

/** `NAME:PORT` or `NAME:PORT:/PATH` as in the flag, or an object as in a file. */
export type ServiceInput =
  | string
  | InstanceEntry
  /** As under Consul's key `service`. It has Consul's defaults. */
  | { readonly service: InstanceEntry }
  /** As under Consul's key `check`: a check for an instance that is there, or for the member. */
  | { readonly check: LoneCheckEntry };

/** The form with a port, which the configuration of a program has. `register` takes all forms. */
export type ServiceEntry = string | (InstanceEntry & { readonly port: number });

/** One instance. */
export interface InstanceEntry {
  /** Letters, digits, `-`, `_` and inner dots. */
  readonly name: string;
  /** Any text of up to 128 bytes, unique on its member. Default: the name. */
  readonly id?: string;
  /** An IP address or a host name. Default: the member's address. */
  readonly address?: string;
  readonly port?: number;
  readonly tags?: readonly string[];
  readonly meta?: Readonly<Record<string, string>>;
  /** Further addresses by name, which only Consul's API shows. */
  readonly tagged_addresses?: Readonly<
    Record<string, { readonly address: string; readonly port?: number }>
  >;
  /** 1 to 65,535. Default 1. */
  readonly weight?: number;
  /** Consul's form of `weight`. Only `passing` has an effect. */
  readonly weights?: { readonly passing?: number; readonly warning?: number };
  /** Only Consul's API shows it. */
  readonly enable_tag_override?: boolean;
  /** It gets traffic although it is critical, if its service has no other instance for that. */
  readonly fail_open?: boolean;
  /** Without a check the instance always passes. */
  readonly check?: CheckEntry;
  /** The worst state counts. */
  readonly checks?: readonly CheckEntry[];
}

/** A check that stands by itself. Its id is by default its name. */
export interface LoneCheckEntry extends CheckEntry {
  /** The id of its instance. Without it, the check counts for all instances of the member. */
  readonly service_id?: string;
}

/**
 * Exactly one of `http`, `tcp`, `grpc`, `script`, `args` and `ttl`, with its settings. The defaults
 * here are ours. An entry in Consul's form has Consul's: see docs/consul.md.
 */
export interface CheckEntry {
  /** A URL to request, or only a path, for the instance's address and port. */
  readonly http?: string;
  /** `host:port` to connect to. */
  readonly tcp?: string;
  /** `host:port` or `host:port/service`, to ask gRPC's health service. */
  readonly grpc?: string;
  readonly grpc_use_tls?: boolean;
  /** A command for the shell. */
  readonly script?: string;
  /** A program and its arguments. */
  readonly args?: readonly string[];
  /** A duration. The check is critical unless a program has reported within that time. */
  readonly ttl?: string;
  /** Default `GET`. */
  readonly method?: string;
  readonly header?: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: string;
  readonly follow_redirects?: boolean;
  /** Accept any certificate in a check with TLS. */
  readonly tls_skip_verify?: boolean;
  /** The name that a check with TLS asks for, and expects in the certificate. */
  readonly tls_server_name?: string;
  /** A duration such as `2s`. Default `1s`. */
  readonly interval?: string;
  /** Default `1s`. */
  readonly timeout?: string;
  /** How many better results in a row improve the state. Default 2. */
  readonly rise?: number;
  /** How many worse results in a row worsen it. Default 2. */
  readonly fall?: number;
  /** Consul's name for `rise`. */
  readonly success_before_passing?: number;
  /** Consul's name for `fall`. */
  readonly failures_before_critical?: number;
  /** The state before the first result. Default `critical`. */
  readonly status?: "passing" | "warning" | "critical";
  /** A duration. The instance is removed when this check has been critical for so long. */
  readonly deregister_critical_service_after?: string;
  /** Default `service:ID`, or `service:ID:N` if the instance has several checks. */
  readonly id?: string;
  readonly name?: string;
  readonly notes?: string;
}
