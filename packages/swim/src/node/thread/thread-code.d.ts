/** `thread-main.ts` bundled into a single script by `tools/run/thread-code.mjs`. */
export declare const threadCode: string;
