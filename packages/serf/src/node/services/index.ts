/**
 * The part of `@x/serf/services` that needs Node.js.
 *
 * @packageDocumentation
 */
export { documentHash, hashedDocument } from "./hashed-document.ts";
