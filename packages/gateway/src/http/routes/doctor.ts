/** The HTTP equivalent of `serf doctor`. */
import type { Diagnosis } from "@x/agent/doctor";
import * as z from "zod";
import type { ClusterAgent } from "../../agent/cluster-agent.ts";
import { jsonResponse } from "../request-response.ts";
import { type Route, route } from "../route.ts";

const findingSchema = z.object({
  kind: z.string(),
  member: z.string().describe("The affected member"),
  service: z.string().optional().describe("The affected service, if any"),
  problem: z.string(),
  evidence: z.string().describe("The observation that shows the problem"),
  quotesLog: z
    .literal(true)
    .optional()
    .describe("Set if the evidence quotes the log. Such evidence is hidden from read-only tokens"),
  fix: z.string().describe("The command that solves the problem"),
});

const diagnosisSchema = z.object({
  members: z.int(),
  services: z.array(
    z.object({
      name: z.string(),
      usable: z.int(),
      total: z.int(),
      last_resort: z.string().optional(),
    }),
  ),
  findings: z.array(findingSchema),
  unchecked: z.array(z.string()).describe("The checks that could not be run"),
});

/** How long a completed diagnosis is cached. */
const CACHE_TTL_MS = 5_000;

interface CachedRun {
  readonly diagnosis: Promise<Diagnosis>;
  /** Resolves when the run has been removed from the cache. */
  readonly expired: Promise<unknown>;
}

const cache = new WeakMap<ClusterAgent, CachedRun>();

/**
 * Returns a diagnosis that is shared among clients, because each diagnosis queries every member.
 * Errors are not cached.
 */
function cachedDiagnosis(agent: ClusterAgent): Promise<Diagnosis> {
  const known = cache.get(agent);
  if (known !== undefined) return known.diagnosis;
  const diagnosis = agent.diagnose();
  const expired = new Promise<void>((resolve) => {
    const forget = (): void => {
      cache.delete(agent);
      resolve();
    };
    diagnosis.then(() => setTimeout(forget, CACHE_TTL_MS).unref(), forget);
  });
  cache.set(agent, { diagnosis, expired });
  return diagnosis;
}

export const doctorRoutes: readonly Route[] = [
  route({
    method: "get",
    path: "/v1/doctor",
    needs: "read",
    summary: "Diagnose cluster problems; this can take several seconds",
    query: z.strictObject({
      fresh: z
        .stringbool()
        .default(false)
        .describe("If true, wait for a new run instead of accepting a result of the last 5 s"),
    }),
    replies: {
      200: {
        description: "Same as serf doctor -format=json",
        schema: diagnosisSchema,
      },
    },
    async handle({ agent, query }) {
      // Waiting for the expiry keeps the rate limit, which even the read token cannot bypass.
      if (query.fresh) await cache.get(agent)?.expired;
      const { memberCount, services = [], findings, unchecked = [] } = await cachedDiagnosis(agent);
      return jsonResponse({ members: memberCount, services, findings, unchecked });
    },
  }),
];
