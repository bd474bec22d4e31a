/** An instance of a service as the key `services`, the flag `-service` and `register` declare it. */

/**
 * A service definition: `NAME:PORT` or `NAME:PORT:/PATH` as on the command line, or an object as in
 * a configuration file.
 */
export type ServiceInput =
  | string
  | InstanceEntry
  /** A definition in the format of Consul's `service` setting, with Consul's defaults. */
  | { readonly service: InstanceEntry }
  /**
   * A health check for an existing instance or for the member, in the format of Consul's `check`
   * setting.
   */
  | { readonly check: LoneCheckEntry };

/**
 * A service definition with a port, as used in programmatic configuration. `register` takes all
 * forms.
 */
export type ServiceEntry = string | (InstanceEntry & { readonly port: number });

/** The definition of a service instance. */
export interface InstanceEntry {
  /** Letters, digits, `-`, `_` and inner dots. */
  readonly name: string;
  /** Any string of up to 128 bytes that is unique on the member. Default: the service name. */
  readonly id?: string;
  /** An IP address or a host name. Default: the member's address. */
  readonly address?: string;
  readonly port?: number;
  readonly tags?: readonly string[];
  readonly meta?: Readonly<Record<string, string>>;
  /** Additional named addresses, exposed only through the Consul API. */
  readonly tagged_addresses?: Readonly<
    Record<string, { readonly address: string; readonly port?: number }>
  >;
  /** 1 to 65,535. Default 1. */
  readonly weight?: number;
  /** Consul's form of `weight`. Only `passing` has an effect. */
  readonly weights?: { readonly passing?: number; readonly warning?: number };
  /** Exposed only through the Consul API. */
  readonly enable_tag_override?: boolean;
  /**
   * Fail open: route traffic to this instance even when it is critical, if the service has no
   * better instance.
   */
  readonly fail_open?: boolean;
  /** Without a check the instance always passes. */
  readonly check?: CheckEntry;
  /** Multiple health checks. The instance takes the worst of their states. */
  readonly checks?: readonly CheckEntry[];
}

/** A check that stands by itself. Its id is by default its name. */
export interface LoneCheckEntry extends CheckEntry {
  /** The id of its instance. Without it, the check counts for all instances of the member. */
  readonly service_id?: string;
}

/**
 * A health check definition, with exactly one of `http`, `tcp`, `grpc`, `script`, `args` and `ttl`.
 * The defaults below apply to the native format. Definitions in Consul's format use Consul's
 * defaults (see docs/consul.md).
 */
export interface CheckEntry {
  /** A URL to request, or only a path, for the instance's address and port. */
  readonly http?: string;
  /** `host:port` to connect to. */
  readonly tcp?: string;
  /** The `host:port` or `host:port/service` for a gRPC health check. */
  readonly grpc?: string;
  readonly grpc_use_tls?: boolean;
  /** A command for the shell. */
  readonly script?: string;
  /** A program and its arguments. */
  readonly args?: readonly string[];
  /** A duration. The check is critical unless it has received a heartbeat within this time. */
  readonly ttl?: string;
  /** Default `GET`. */
  readonly method?: string;
  readonly header?: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: string;
  readonly follow_redirects?: boolean;
  /** Accept any certificate in a check with TLS. */
  readonly tls_skip_verify?: boolean;
  /** The server name that a TLS check sends (SNI) and expects in the certificate. */
  readonly tls_server_name?: string;
  /** A duration such as `2s`. Default `1s`. */
  readonly interval?: string;
  /** Default `1s`. */
  readonly timeout?: string;
  /** The number of consecutive better results needed to improve the state. Default 2. */
  readonly rise?: number;
  /** The number of consecutive worse results needed to degrade the state. Default 2. */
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
