/** The part of `readSecret` that loads lazily. Importing an entry point lazily would bundle all of it. */
export { decodeText } from "@x/serf/node/internal";
