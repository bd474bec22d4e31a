/** The names of the queries about services. The token for services may send these, and no others. */
import { DOCUMENT_QUERY } from "@x/services/internal";

/** The name of the query for the last output of a check. */
export const CHECK_QUERY = "serf.check";

/** The name of the query for what is not gossiped about an instance. */
export const INSTANCE_QUERY = "serf.instance";

/** The name of the query that asks a reader whether it shows a drain. */
export const CONFIRM_QUERY = "serf.confirm";

/** The names of all queries about services. @internal */
export const SERVICE_QUERIES: readonly string[] = [
  CHECK_QUERY,
  INSTANCE_QUERY,
  DOCUMENT_QUERY,
  CONFIRM_QUERY,
];
