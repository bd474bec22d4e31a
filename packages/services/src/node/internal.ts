/**
 * `@x/services/node/internal`: the catalogue's I/O driver, for the other packages in this
 * repository. It may change in any release.
 *
 * @internal
 * @packageDocumentation
 */
export * from "./deadline-timer.ts";
export * from "./catalogue-reader.ts";
export * from "./connection-tester.ts";
export * from "./document-fetcher.ts";
export * from "./followed-services.ts";
