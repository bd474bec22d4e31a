/**
 * `@x/services/internal`: all of this package, for our own drivers and views. Any version may change it.
 *
 * @internal
 * @packageDocumentation
 */
export * from "./instance/instance-fields.ts";
export * from "./instance/instance-names.ts";
export * from "./instance/instance.ts";
export * from "./instance/service-tags.ts";
export * from "./instance/shown-fields.ts";
export * from "./instance/texts.ts";
export * from "./announcement/announcement.ts";
export * from "./announcement/document-query.ts";
export * from "./announcement/service-document.ts";
export * from "./announcement/service-instances.ts";
export * from "./announcement/state-tags.ts";
export * from "./balancer/load-balancer.ts";
export * from "./definitions/check-definition.ts";
export { givenValue } from "./definitions/entry-fields.ts";
export * from "./definitions/entry-form.ts";
export * from "./definitions/instance-definition.ts";
export * from "./definitions/lone-check.ts";
export * from "./definitions/service-entry.ts";
export * from "./member/apply-change.ts";
export * from "./member/check-rules.ts";
export * from "./member/check-status.ts";
export * from "./member/checked-instance.ts";
export * from "./member/checked-list.ts";
export * from "./member/drain-targets.ts";
export * from "./member/limits.ts";
export * from "./member/member-change.ts";
export * from "./member/member-state.ts";
export * from "./member/notes.ts";
export * from "./member/now.ts";
export * from "./member/other-tags.ts";
export type { ProgramSource } from "./member/program-instances.ts";
export * from "./member/recent-documents.ts";
export * from "./member/saved-services.ts";
export * from "./member/service-calls.ts";
export * from "./reader/catalogue.ts";
export * from "./reader/catalogue-view.ts";
export * from "./reader/connection-tries.ts";
export * from "./reader/document-shelf.ts";
export * from "./reader/heard-member.ts";
export * from "./reader/list-state.ts";
export * from "./reader/member-entries.ts";
export * from "./reader/member-memory.ts";
export * from "./reader/port-tag-catalogue.ts";
export * from "./reader/service-json.ts";
export * from "./reader/traffic-rule.ts";
