/** The deprecated names of `@x/gateway`. */
export {
  /** @deprecated Use `startHttpServer`, which checks this. */
  checkHttpAccess,
} from "../http/server/http-server.ts";
