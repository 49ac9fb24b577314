/**
 * SWIM membership as a pure core: which nodes are alive, suspect, dead or left, without a central
 * registry. The driver for real networks is in `@waggle/gossip-swim/driver`.
 * @packageDocumentation
 */
export { createSwim } from "./core/swim.ts";
export { CodecError, isCodecError, isSwimError, SwimError } from "./errors.ts";
export { InvariantError } from "./internal/assert.ts";
export { profileConfig } from "./options.ts";

export type { Address, Seed } from "./address.ts";
export type {
  AckMessage,
  Announcement,
  ErrorMessage,
  ExtensionMessage,
  PingMessage,
  PingSource,
  PushPullMessage,
  StateEntry,
  StreamMessage,
  UserMessage,
} from "./codec/wire-messages.ts";
export type { Effect, StreamId, Timer } from "./core/effects.ts";
export type { SuspicionRecord } from "./core/members/suspicion-history.ts";
export type { CodecErrorCode, SwimErrorCode } from "./errors.ts";
export type { CoreEvent, MemberEvent, SuspicionReason } from "./events.ts";
export type { SwimHooks } from "./hooks.ts";
export type { Member, MemberState } from "./member.ts";
export type { RandomSource, SwimOptions, SwimProfile } from "./options.ts";
export type { SwimConfig } from "./config.ts";
export type { BroadcastOptions, SwimCore, SwimCounts } from "./swim.ts";
