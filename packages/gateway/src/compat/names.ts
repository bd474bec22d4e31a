/** The deprecated names of `@x/gateway`. */
export {
  /** @deprecated Use `startHttpServer`, which performs the same check when it starts. */
  checkHttpAccess,
} from "../http/server/http-server.ts";
