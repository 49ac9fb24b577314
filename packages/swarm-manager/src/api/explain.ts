import type { Caller, StateFork } from "@waggle/swarm-state";
import { createTurns } from "../clock.ts";
import { ranked } from "../explain/context.ts";
import { PREVIEW_MS_MAX } from "../explain/limits.ts";
import type { ControlReads } from "./control-api.ts";
import { ControlError, controlErrorOf } from "../errors.ts";
import type { ControlContext, ReadMethods } from "../control/method.ts";
import { requireObject } from "../require.ts";

/**
 * Both work on a fork of the state, so that they can pause for other requests and still see one state. They are rarely
 * used, so their code is loaded on demand.
 */
export const explainReads: ReadMethods<Pick<ControlReads, "explain" | "previewChange">> = {
  explain: (_view, { kind, id }, context) =>
    withFork(context, async ({ fork, time, pause }) => {
      const view = fork.view();
      const facts = { view, nowMs: time.nowMs, pause };
      if (kind === "task") {
        const { explainTask } = await import("../explain/explain-task.ts");
        return explainTask(facts, requireObject(view, kind, id));
      }
      if (kind === "service") {
        const { explainService } = await import("../explain/explain-service.ts");
        const { explainDeployment } = await import("../features/stacks/explain.ts");
        const { explainRoutes } = await import("../features/routes/views.ts");
        const service = requireObject(view, kind, id);
        const own = await explainService(facts, service);
        const findings = ranked([...own.findings, ...(await explainRoutes(facts, [service]))]);
        return { ...own, findings: [...findings, ...explainDeployment(view, service)] };
      }
      const { explainNode } = await import("../explain/explain-node.ts");
      const { gossip } = context;
      const isSilent = gossip?.stateOf(id) === "suspect" || gossip?.stateOf(id) === "dead";
      return explainNode(facts, requireObject(view, kind, id), {
        suspicion: isSilent ? gossip.suspicionOf?.(id) : undefined,
        manager: context.managers().get(id),
      });
    }),
  previewChange: (_view, change, context) =>
    withFork(context, async (work) => {
      const { previewChange } = await import("../explain/preview-change.ts");
      const { newId, membership } = context;
      return previewChange({ ...work, newId, membership }, change);
    }),
};

export interface ForkWork extends Pick<ControlContext, "nextTime" | "clock" | "openData"> {
  readonly fork: StateFork;
  /** The user whose change is tried. */
  readonly caller?: Caller | undefined;
  /** The time of the fork's transactions. */
  readonly time: { nowMs: number };
  readonly pause: () => Promise<void> | undefined;
  /** Whether the time for a preview is over. */
  readonly isLate: () => boolean;
}

/** Runs `use` on a private copy of the state. */
export async function withFork<T>(
  context: ControlContext,
  use: (work: ForkWork) => Promise<T>,
): Promise<T> {
  const { store, clock, caller, nextTime, openData } = context;
  if (store.fork === undefined)
    throw new ControlError("unimplemented", "explanations and plans need a store that can fork");
  const time = { nowMs: Math.max(nowOf(context), (store.latestMs ?? -Infinity) + 1) };
  let fork: StateFork;
  try {
    fork = store.fork({ now: () => time.nowMs });
  } catch (cause) {
    const message = "this manager is busy with other explanations and plans. Try again.";
    throw new ControlError("unavailable", message, { cause });
  }
  const turns = clock && createTurns(clock);
  const endMs = nowOf(context) + PREVIEW_MS_MAX;
  const isLate = (): boolean => nowOf(context) > endMs;
  try {
    return await use({
      fork,
      caller,
      time,
      pause: () => turns?.pause(),
      isLate,
      nextTime,
      clock,
      openData,
    });
  } catch (error) {
    throw controlErrorOf(error);
  } finally {
    turns?.stop();
    fork.close();
  }
}

function nowOf({ clock }: ControlContext): number {
  return clock?.now() ?? Date.now();
}
