/**
 * `@x/services/internal`: exports for the other packages in this repository. They may change in any
 * release.
 *
 * @internal
 * @packageDocumentation
 */
export * from "./instance/instance-fields.ts";
export * from "./instance/instance-names.ts";
export * from "./instance/instance.ts";
export * from "./instance/service-tags.ts";
export * from "./instance/exhaustive-fields.ts";
export * from "./instance/strings.ts";
export * from "./announcement/announcement.ts";
export * from "./announcement/document-query.ts";
export * from "./announcement/service-document.ts";
export * from "./announcement/instances-from-tags.ts";
export * from "./announcement/state-tags.ts";
export * from "./balancer/backend.ts";
export * from "./balancer/load-balancer.ts";
export * from "./definitions/check-definition.ts";
export { rawValue } from "./definitions/field-reader.ts";
export * from "./definitions/entry-form-defaults.ts";
export * from "./definitions/instance-definition.ts";
export * from "./definitions/lone-check-definition.ts";
export * from "./definitions/service-entry.ts";
export * from "./member/apply-change.ts";
export * from "./member/check-thresholds.ts";
export * from "./member/check-status.ts";
export * from "./member/checked-instance.ts";
export * from "./member/serf-check-tag.ts";
export * from "./member/drain-targets.ts";
export * from "./member/limits.ts";
export * from "./member/member-change.ts";
export * from "./member/member-state.ts";
export * from "./member/log-notes.ts";
export * from "./member/now.ts";
export * from "./member/non-service-tags.ts";
export type { ProgramSource } from "./member/program-instances.ts";
export * from "./member/recent-documents.ts";
export * from "./member/replacements.ts";
export * from "./member/saved-services.ts";
export * from "./member/service-calls-api.ts";
export * from "./reader/catalogue.ts";
export * from "./reader/catalogue-view.ts";
export * from "./reader/connection-test-planner.ts";
export * from "./reader/document-cache.ts";
export * from "./reader/member-announcements.ts";
export * from "./reader/list-state.ts";
export * from "./reader/member-table.ts";
export * from "./reader/member-serialisation.ts";
export * from "./reader/port-tag-catalogue.ts";
export * from "./reader/service-json.ts";
export * from "./reader/instance-selection.ts";
