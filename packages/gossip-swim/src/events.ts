import type { Member } from "./member.ts";

/**
 * Why a member is suspected. `no-answer`: this node's probe failed · `reported`: the application
 * called `suspectNow` · `accused`: another member suspects it · `exchanged`: a state exchange
 * listed it as suspect or dead.
 */
export type SuspicionReason = "no-answer" | "reported" | "accused" | "exchanged";

/** A change in this node's view of another member. The local node has no events. */
export type MemberEvent =
  /** The member joined or came back. `previous` is its last known state. */
  | {
      readonly type: "join";
      readonly member: Member;
      readonly previous: "dead" | "left" | undefined;
    }
  /** The member's address, meta or versions changed. */
  | { readonly type: "update"; readonly member: Member }
  /** `by` suspects the member. Empty if a state exchange did not say who. */
  | {
      readonly type: "suspect";
      readonly member: Member;
      readonly by: string;
      readonly reason: SuspicionReason;
    }
  /** The member refuted the suspicion with a higher incarnation. */
  | { readonly type: "refuted"; readonly member: Member; readonly suspectedMs: number }
  /** `by` declared the member dead: no refutation came in time. */
  | { readonly type: "failed"; readonly member: Member; readonly by: string }
  /** The member left gracefully. */
  | { readonly type: "leave"; readonly member: Member };

/** Events of the core that are not about other members. */
export type CoreEvent =
  /** The leave message was broadcast often enough. */
  | { readonly type: "leave-spread" }
  /** This node's timers fired late. Its running probes are void, and its suspicions last longer. */
  | { readonly type: "stalled"; readonly lateMs: number }
  /** `by` listed this node as suspect or dead. This node refuted it with a higher incarnation. */
  | { readonly type: "accused"; readonly by: string; readonly incarnation: number }
  /** Another node uses a name that is taken: this node's name, or that of a known member. */
  | { readonly type: "name-conflict"; readonly member: Pick<Member, "name" | "address"> }
  /** The message with this key was broadcast often enough. */
  | { readonly type: "message-spread"; readonly key: string }
  /** An application message arrived, by gossip or directly. */
  | { readonly type: "user-message"; readonly payload: Uint8Array };
