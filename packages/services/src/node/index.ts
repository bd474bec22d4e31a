/**
 * The public part of `@x/services` that needs Node.js: the hash of a document.
 *
 * @packageDocumentation
 */
export { documentHash, hashedDocument } from "./hashed-document.ts";
