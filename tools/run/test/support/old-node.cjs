/** Preload this file to make Node report an old version. */
"use strict";
Object.defineProperty(process.versions, "node", { value: "20.19.0" });
