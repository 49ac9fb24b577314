import { messageOf } from "@waggle/swarm-state/internal";
import type { ControlContext, ReadMethods } from "../../control/method.ts";
import { createExplainContext } from "../../explain/context.ts";
import { withFork } from "../../explain/fork.ts";
import type { StatusReads } from "./api.ts";

/** The status is rarely read, so its code is loaded on demand. */
export const statusReads: ReadMethods<StatusReads> = {
  getStatus: async (_view, { stack }, context) => {
    const { computeStatus } = await import("./status.ts");
    const quorumProblem = await checkQuorum(context);
    const hasQuorum = quorumProblem === undefined;
    const managers = context.managers();
    const isSilent = (id: string): boolean =>
      managers.get(id)?.reachability === "unreachable" || context.gossip?.stateOf(id) === "dead";
    const live = {
      hasQuorum,
      quorumProblem,
      managers,
      hasFailedUnmarked: (id: string) => !hasQuorum && isSilent(id),
      failingWork: (hasQuorum ? await context.askFailingWork?.({}) : undefined) ?? [],
      isUpdateHeld: context.holdStateVersion === true,
    };
    return withFork(context, ({ fork, time, pause, isLate }) =>
      computeStatus(
        { ...createExplainContext(fork.view(), time.nowMs, pause), isLate, live },
        { stack, caller: context.caller },
      ),
    );
  },
};

/**
 * Waits until this manager's state is current. Resolves to the reason if no quorum confirms that,
 * and at once if the manager knows no leader.
 */
async function checkQuorum({ managers, barrier }: ControlContext): Promise<string | undefined> {
  const known = [...managers().values()];
  if (known.length > 0 && !known.some(({ leader }) => leader)) return "The swarm has no leader";
  try {
    await barrier?.();
    return undefined;
  } catch (error) {
    return `No leader confirms this manager's state (${messageOf(error)})`;
  }
}
