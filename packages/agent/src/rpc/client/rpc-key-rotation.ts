/**
 * The RPC client imports this module lazily. Importing `@x/serf` that way instead would put the
 * whole protocol core into every bundle of the client.
 */
export { rotateKey } from "@x/serf";
