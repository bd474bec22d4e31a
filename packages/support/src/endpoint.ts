/** Network endpoints and connection IDs. */

/** An IP address and port a packet can be sent to. */
export interface Endpoint {
  /** IP address as text: dotted IPv4, or IPv6 without brackets (a zone may follow `%`). */
  readonly address: string;
  /** The port, from 0 to 65535. */
  readonly port: number;
}

/**
 * Identifies a TCP connection. The state machine assigns odd IDs to the connections that it opens,
 * and its driver assigns even IDs to accepted connections. IDs are never reused.
 */
export type StreamId = number;
