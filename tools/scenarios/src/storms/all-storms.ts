/** Every situation, one after the other in one cluster, since forming it takes long. */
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

/** The size of the cluster in `docs/evidence.md`. */
export const STORM_MEMBERS = 2_000;

export type Storms = Awaited<ReturnType<typeof measureStorms>>;

/** With 2,000 members it takes up to a quarter of an hour, and 3 GB. */
export async function measureStorms(setup: StormSetup) {
  const storm = new InstrumentedCluster(setup);
  return {
    event: oneEvent(storm),
    query: queryToAll(storm),
    key: installKey(storm),
    document: await newDocument(storm),
    deploy: rollingDeploy(storm),
    cut: shortPartition(storm),
    // The next two come late: 400 senders make each later exchange longer, and a plain newcomer gossips for minutes.
    burst: eventsAtOnce(storm, 400),
    join: oneJoin(storm),
    senders: restAfterSenders(new InstrumentedCluster({ ...setup, memberCount: 8 }), 9_000),
  };
}
