import type { SwimConfig } from "./config.ts";
import type { CallbackGuard } from "./callback-guard.ts";
import type { SwimHooks } from "./hooks.ts";
import { noBytes } from "./codec/bytes.ts";
import { ackPayloadBytesMax, streamHeaderBytes } from "./limits.ts";
import { requireType } from "./argument-checks.ts";

const NAMES = [
  "mayJoin",
  "mayMerge",
  "userState",
  "mergeUserState",
  "distributors",
  "ackPayload",
  "onRoundTrip",
  "onExtension",
] as const satisfies readonly (keyof SwimHooks)[];

/**
 * Returns the hooks as a plain object. Spreading an instance of a class would drop its methods.
 * @throws SwimError `invalid-argument`
 */
export function bindHooks(hooks: SwimHooks | undefined): SwimHooks {
  const bound: Record<string, unknown> = {};
  for (const name of NAMES) {
    const hook = hooks?.[name];
    if (!hook) continue;
    requireType(hook, `hooks.${name}`, "function");
    bound[name] = hook.bind(hooks);
  }
  return bound;
}

/** Wraps an application's hooks, so that the core gets only results of the right type. */
export function guardHooks(hooks: SwimHooks, guard: CallbackGuard, config: SwimConfig): SwimHooks {
  const { mayJoin, mayMerge, userState, mergeUserState } = hooks;
  const { distributors, ackPayload, onRoundTrip, onExtension } = hooks;
  const bytesMax = config.streamBytesMax - streamHeaderBytes;
  return {
    ...(distributors && { distributors: () => guard.names("distributors", distributors) }),
    ...(mayJoin && { mayJoin: (member) => guard.verdict("mayJoin", () => mayJoin(member)) }),
    ...(mayMerge && { mayMerge: (all) => guard.verdict("mayMerge", () => mayMerge(all)) }),
    ...(userState && {
      userState: (isJoin) => guard.bytes("userState", bytesMax, () => userState(isJoin)) ?? noBytes,
    }),
    ...(ackPayload && {
      ackPayload: () => guard.bytes("ackPayload", ackPayloadBytesMax, ackPayload) ?? noBytes,
    }),
    ...(onRoundTrip && {
      onRoundTrip: (...measured) => guard.call("onRoundTrip", () => onRoundTrip(...measured)),
    }),
    mergeUserState: (...state) => guard.call("mergeUserState", () => mergeUserState?.(...state)),
    onExtension: (kind, body) =>
      guard.bytes(`the handler of kind ${kind}`, bytesMax, () => onExtension?.(kind, body)),
  };
}
