/**
 * The rules of service discovery without a server. It opens no socket and reads no clock, so it also
 * runs in a browser.
 *
 * Reading order: `instance/instance.ts`; `announcement/announcement.ts`; then the member's side in
 * `member/apply-change.ts`, or the reader's in `reader/catalogue.ts`.
 *
 * @packageDocumentation
 */

// The member's side.
export { applyChange } from "./member/apply-change.ts";
export type { ChangeOutcome, MemberChange } from "./member/member-change.ts";
export { checksOf, emptyMember, type MemberState, waitMsOf } from "./member/member-state.ts";
export { readSaved, savedText } from "./member/saved-services.ts";
export type { InstanceEntry } from "./definitions/service-entry.ts";

// The reader's side.
export { Catalogue } from "./reader/catalogue.ts";
export type { CatalogueView } from "./reader/catalogue-view.ts";
export type { ListState } from "./reader/list-state.ts";
export type { CatalogueService } from "./reader/instance-selection.ts";
export { type Instance, instanceAddress } from "./instance/instance.ts";
