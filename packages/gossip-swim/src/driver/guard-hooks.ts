import type { SwimHooks } from "../hooks.ts";
import type { Member } from "../member.ts";
import { noBytes } from "../codec/bytes.ts";

/** Wraps an application's hooks so that they never throw. A decision that throws counts as a refusal. */
export function guardHooks(
  hooks: SwimHooks,
  guard: <T>(call: () => T) => T | undefined,
): SwimHooks {
  const { mayJoin, mayMerge, userState, mergeUserState, ackPayload, onRoundTrip } = hooks;
  const { distributors } = hooks;
  return {
    ...(distributors && { distributors: () => guard(distributors) ?? [] }),
    ...(mayJoin && { mayJoin: (member: Member) => guard(() => mayJoin(member)) ?? false }),
    ...(mayMerge && {
      mayMerge: (members: readonly Member[]) => guard(() => mayMerge(members)) ?? false,
    }),
    ...(userState && {
      userState: (isJoin: boolean) => guard(() => userState(isJoin)) ?? noBytes,
    }),
    mergeUserState: (state, isJoin) => {
      guard(() => mergeUserState?.(state, isJoin));
    },
    ...(ackPayload && { ackPayload: () => guard(ackPayload) ?? noBytes }),
    ...(onRoundTrip && {
      onRoundTrip: (...measured) => guard(() => onRoundTrip(...measured)),
    }),
  };
}
