/**
 * `@x/services/node/internal`: the reader of a catalogue, for our own packages. Any version may change it.
 *
 * @internal
 * @packageDocumentation
 */
export * from "./alarm.ts";
export * from "./catalogue-reader.ts";
export * from "./connection-trier.ts";
export * from "./document-fetcher.ts";
export * from "./followed-services.ts";
