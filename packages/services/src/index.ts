/**
 * The sans-I/O core of decentralised service discovery. It opens no sockets and reads no clock, so
 * it also runs in a browser.
 *
 * To read the source, start with `instance/instance.ts` and `announcement/announcement.ts`. The
 * provider side continues in `member/apply-change.ts`, and the consumer side in
 * `reader/catalogue.ts`.
 *
 * @packageDocumentation
 */

// Provider side: announcing the local member's services.
export { applyChange } from "./member/apply-change.ts";
export type { ChangeOutcome, MemberChange } from "./member/member-change.ts";
export { checksOf, emptyMember, type MemberState, waitMsOf } from "./member/member-state.ts";
export { readSaved, savedText } from "./member/saved-services.ts";
export type { InstanceEntry } from "./definitions/service-entry.ts";

// Consumer side: discovering the cluster's services.
export { Catalogue } from "./reader/catalogue.ts";
export type { CatalogueView } from "./reader/catalogue-view.ts";
export type { ListState } from "./reader/list-state.ts";
export type { CatalogueService } from "./reader/instance-selection.ts";
export { type Instance, instanceAddress } from "./instance/instance.ts";
