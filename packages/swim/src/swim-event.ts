/** All events of a SWIM core. Source: behaviour specification §3, §11. */
import type { Member } from "./member.ts";

/** A membership change or a received user message. */
export type SwimEvent =
  | { readonly kind: "member-joined"; readonly member: Member }
  /** The `member.state` is `left` if it announced that it leaves, and `dead` if it failed. */
  | {
      readonly kind: "member-left";
      readonly member: Member;
      /** The accuser's minimum suspicion timeout, if the accuser's timing is tuned. @internal */
      readonly minSuspicionMs?: number;
    }
  /** The member has new metadata. */
  | { readonly kind: "member-updated"; readonly member: Member; readonly previous: Member }
  /** The member is suspected and can still refute. HashiCorp memberlist has no such event. */
  | { readonly kind: "member-suspected"; readonly member: Member; readonly accuser: string }
  | { readonly kind: "suspicion-refuted"; readonly member: Member }
  | { readonly kind: "user-message"; readonly payload: Uint8Array };
