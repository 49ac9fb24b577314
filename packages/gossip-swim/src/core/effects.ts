import type { Address } from "../address.ts";
import type { StreamMessage } from "../codec/wire-messages.ts";
import type { CoreEvent, MemberEvent } from "../events.ts";

/** Identifies a stream that the core requested. Ids are not reused. */
export type StreamId = number;

/** The timers that repeat. */
export type RoundKind = "gossip" | "batch" | "probe-round" | "sync" | "reconnect";

/**
 * The purpose of a timer. The core ignores outdated timers, which it recognises by `turn` or
 * `sequence`.
 */
export type TimerPurpose =
  | { readonly kind: RoundKind; readonly turn: number }
  | { readonly kind: "batch-missing" }
  | {
      readonly kind: "probe-timeout" | "probe-deadline" | "nacks-due" | "relay-timeout";
      readonly sequence: number;
    }
  | { readonly kind: "suspicion"; readonly slot: number; readonly turn: number };

/**
 * A timer and its due time. A late timer shows that the process was stalled. It may be repeated
 * once.
 */
export type Timer = TimerPurpose & { readonly dueMs: number; readonly isRepeated?: boolean };

/**
 * An instruction for the driver, as plain data. Execute effects in order. The core copes with
 * effects that are late or fail.
 */
export type Effect =
  | { readonly type: "send-packet"; readonly to: Address; readonly bytes: Uint8Array }
  /**
   * Dial, send the message, wait for the response. Then call `handleStreamAnswer` or
   * `handleStreamFailure`.
   */
  | {
      readonly type: "open-stream";
      readonly streamId: StreamId;
      readonly to: Address;
      readonly request: StreamMessage;
      readonly timeoutMs: number;
    }
  /** Resolve the host name of a seed, then call `join` with the result. */
  | { readonly type: "resolve"; readonly seed: Address }
  /** Call `handleTimer(timer)` after the delay. No timer has to be cancelled; see `isAnswered`. */
  | { readonly type: "schedule"; readonly timer: Timer; readonly delayMs: number }
  | { readonly type: "notify"; readonly event: MemberEvent | CoreEvent };
