/** Assigns keys to a fixed list of names, without running a cluster. */
import { Ownership } from "@x/shards";

const caches = new Ownership(["cache-1", "cache-2", "cache-3"]);
console.log(caches.owner("user:42"));
console.log(caches.owners("user:42", 2)); // the owner, then its fallback
