/**
 * The source code of the worker thread: `thread-main.ts` and its imports, bundled into one script
 * by `tools/run/thread-code.mjs`.
 */
export declare const threadCode: string;
