/**
 * HTTP API, metrics, DNS and templates for any Serf agent, ours or HashiCorp's.
 *
 * Reading order: `agent/cluster-agent.ts` (what an agent can report and do), then `http/`, `dns/`
 * or `templates/`, which use only that.
 *
 * @packageDocumentation
 */
export type { ClusterCatalogue, ClusterMember, MissingMember } from "./agent/cluster-agent.ts";
export type { AgentLink, GatewayAgent } from "./compat/gateway-agent.ts";
export type { KeptCatalogue, TrustedList } from "./compat/released-lists.ts";
export { LocalAgent } from "./agent/local-agent.ts";
export type { LocalAgentParts } from "./compat/local-parts.ts";
export { RemoteAgent } from "./agent/remote-agent.ts";
export type { RemoteAgentOptions } from "./agent/remote-agent.ts";
export { parseDatacenter, startConsulApi } from "./consul-api.ts";
export type { ConsulApiOptions } from "./consul-api.ts";
export { dnsLimits, startDnsServer } from "./dns/dns-server.ts";
export type { DnsServer, DnsServerOptions } from "./dns/dns-server.ts";
export { parseDnsDomain } from "./dns/zone.ts";
export { httpLimits } from "./http/http-limits.ts";
export { checkCertificateDates, readHttpSecrets } from "./http/http-secrets.ts";
export type { HttpSecrets, HttpSecretSources, TlsIdentity } from "./http/http-secrets.ts";
export { startHttpServer } from "./http/server/http-server.ts";
export type {
  HttpServer,
  HttpServerOptions,
  ReloadableHttpServer,
} from "./http/server/http-server.ts";
export { parseListenAddress } from "./listen-address.ts";
export type { ListenAddress } from "./listen-address.ts";
export { TemplateJob } from "./templates/template-job.ts";
export type { JobOutcome, TemplateJobOptions } from "./templates/template-job.ts";
export { parseTemplateSpec } from "./templates/template-spec.ts";
export type { TemplateSpec } from "./templates/template-spec.ts";
export { TemplateRunner } from "./templates/template-runner.ts";
export type { ChangeWait, TemplateRunnerOptions } from "./templates/template-runner.ts";

export * from "./compat/names.ts";
