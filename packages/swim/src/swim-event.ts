/** The events that `Swim` emits. Source: behaviour specification §3, §11. */
import type { Member } from "./member.ts";

/** A membership change or a received user message. */
export type SwimEvent =
  | { readonly kind: "member-joined"; readonly member: Member }
  /** A member is gone. `member.state` is `left` after a graceful leave, `dead` after a failure. */
  | {
      readonly kind: "member-left";
      readonly member: Member;
      /**
       * The shortest time, in milliseconds, that the member who declared the failure gives a
       * suspect to refute. It is absent if that member uses the default for its timing profile.
       *
       * @internal
       */
      readonly minSuspicionMs?: number;
    }
  /** The member has new metadata. */
  | { readonly kind: "member-updated"; readonly member: Member; readonly previous: Member }
  /** The member is suspected and can still refute. HashiCorp memberlist has no such event. */
  | { readonly kind: "member-suspected"; readonly member: Member; readonly accuser: string }
  | { readonly kind: "suspicion-refuted"; readonly member: Member }
  | { readonly kind: "user-message"; readonly payload: Uint8Array };
