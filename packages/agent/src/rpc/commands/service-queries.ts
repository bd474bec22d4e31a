/**
 * The names of the service queries, which are the only queries that the services token may send.
 */
import { DOCUMENT_QUERY } from "@x/services/internal";

/** The name of the query for the last output of a check. */
export const CHECK_QUERY = "serf.check";

/** The query that fetches the instance details that are not gossiped. */
export const INSTANCE_QUERY = "serf.instance";

/**
 * The name of the query that asks the cluster's catalogue consumers whether they have seen a
 * member's drain.
 */
export const CONFIRM_QUERY = "serf.confirm";

/** The names of all queries about services. */
export const SERVICE_QUERIES: readonly string[] = [
  CHECK_QUERY,
  INSTANCE_QUERY,
  DOCUMENT_QUERY,
  CONFIRM_QUERY,
];
