/** A service as the key `services` and the flag `-service` declare it. */

/** `NAME:PORT` or `NAME:PORT:/PATH` as in the flag, or an object as in a file. */
export type ServiceEntry =
  | string
  | {
      /** A DNS label. */
      readonly name: string;
      readonly port: number;
      /** Without one the service always passes. */
      readonly check?: CheckEntry;
    };

/** Exactly one of `http`, `tcp` and `script`, and how often it runs. */
export interface CheckEntry {
  /** A URL to GET, or only a path, for the service's port on this machine. */
  readonly http?: string;
  /** `host:port` to connect to. */
  readonly tcp?: string;
  /** A command for the shell. */
  readonly script?: string;
  /** Accept any certificate in an HTTPS check. */
  readonly tls_skip_verify?: boolean;
  /** A duration such as `2s`. Default `1s`. */
  readonly interval?: string;
  /** Default `1s`. */
  readonly timeout?: string;
  /** How many better results in a row improve the state. Default 2. */
  readonly rise?: number;
  /** How many worse results in a row worsen it. Default 2. */
  readonly fall?: number;
}
