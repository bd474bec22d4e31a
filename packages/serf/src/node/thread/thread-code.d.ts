/**
 * `thread-main.ts` and all that it imports, as one script. `tools/run/thread-code.mjs` writes it.
 */
export declare const threadCode: string;
