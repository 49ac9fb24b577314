// How the control API answers a user of some stacks, who must not learn of the others.
import type { Caller, SwarmStore, View } from "@waggle/swarm-state";
import { isStackUser } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../control/method.ts";
import type { ProposedChange } from "../explain/explanation.ts";
import { overriding } from "../features/users/access/guard.ts";
import { hideNames } from "../features/users/view/hide-names.ts";
import { Sight } from "../features/users/view/sight.ts";
import { visibleView } from "../features/users/view/visible-view.ts";
import { requireObject } from "../require.ts";
import type { NamedObject } from "../rules/format.ts";
import { requireStack } from "../rules/stack-members.ts";

type Read = (view: View, request: never, context: ControlContext) => unknown;

/**
 * The reads that would be wrong without the other stacks, which take ports and capacity. Each entry
 * throws unless the user sees the subject, and returns whether this request needs the whole state.
 */
const OF_WHOLE_STATE: Readonly<Record<string, (seen: View, request: never) => boolean>> = {
  explain: (seen, { kind, id }: NamedObject) => requireObject(seen, kind, id).kind !== "node",
  explainStack: (seen, name: string) => Boolean(requireStack(seen, name)),
  previewChange: (seen, change: ProposedChange) =>
    !("serviceId" in change) || Boolean(requireObject(seen, "service", change.serviceId)),
  // These check the user's rights themselves.
  planStack: () => true,
  getStatus: () => true,
};

/** The reads that repeat stored messages, which may name what was in a deployment's way. */
const WITH_MESSAGES: ReadonlySet<string> = new Set(["listStacks", "getStack", "listDeployments"]);

/** Runs a read on the state that the caller sees. That is the default for a new read. */
export async function readVisible(
  { method, read, request }: { method: string; read: Read; request: unknown },
  view: View,
  context: ControlContext,
): Promise<unknown> {
  const { caller, store } = context;
  if (!isStackUser(caller)) return read(view, request as never, context);
  const seen = visibleView(view, caller);
  const needsWholeState = OF_WHOLE_STATE[method];
  const result = await hideInErrors(context, request, () =>
    needsWholeState?.(seen, request as never) === true
      ? read(view, request as never, context)
      : read(seen, request as never, {
          ...context,
          store: visibleStore(store, caller),
          askFailingWork: () => Promise.resolve([]),
        }),
  );
  const hasTexts = needsWholeState !== undefined || WITH_MESSAGES.has(method);
  return hasTexts ? hideNames(new Sight(store.view(), caller), request, result) : result;
}

/** Runs a call, and removes the objects that the caller does not see from its error. */
export async function hideInErrors<T>(
  { caller, store }: ControlContext,
  request: unknown,
  run: () => T | Promise<T>,
): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (isStackUser(caller) && error instanceof Error) {
      error.message = hideNames(new Sight(store.view(), caller), request, error.message);
    }
    throw error;
  }
}

function visibleStore(store: SwarmStore, caller: Caller): SwarmStore {
  return overriding(store, {
    view: () => visibleView(store.view(), caller),
    fork: (options) => {
      const fork = store.fork(options);
      return overriding(fork, { view: () => visibleView(fork.view(), caller) });
    },
  });
}
