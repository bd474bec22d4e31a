/**
 * `@x/services/node/internal`: the reader of a catalogue, for our own packages. Any version may change it.
 *
 * @internal
 * @packageDocumentation
 */
export * from "./deadline-timer.ts";
export * from "./catalogue-reader.ts";
export * from "./connection-tester.ts";
export * from "./document-fetcher.ts";
export * from "./followed-services.ts";
