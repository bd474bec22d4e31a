/**
 * Runs the thundering-herd scenarios in sequence. They share one cluster, because a large cluster
 * is slow to form.
 */
import {
  eventsAtOnce,
  installKey,
  newDocument,
  oneEvent,
  oneJoin,
  queryToAll,
  restAfterSenders,
  rollingDeploy,
  shortPartition,
} from "./storm-scenarios.ts";
import { type StormSetup, InstrumentedCluster } from "./instrumented-cluster.ts";

/** The cluster size at which our defaults are compared with standard gossip. */
export const STORM_MEMBERS = 2_000;

export type Storms = Awaited<ReturnType<typeof measureStorms>>;

/** Runs every scenario. With 2,000 members, this takes up to 15 minutes and 3 GB of memory. */
export async function measureStorms(setup: StormSetup) {
  const storm = new InstrumentedCluster(setup);
  return {
    event: oneEvent(storm),
    query: queryToAll(storm),
    key: installKey(storm),
    document: await newDocument(storm),
    deploy: rollingDeploy(storm),
    cut: shortPartition(storm),
    // Run `burst` and `join` last on this cluster, because they would skew later results. The
    // burst's 400 senders make every later push/pull larger, and with standard gossip a new member
    // keeps gossiping for minutes.
    burst: eventsAtOnce(storm, 400),
    join: oneJoin(storm),
    senders: restAfterSenders(new InstrumentedCluster({ ...setup, memberCount: 8 }), 9_000),
  };
}
