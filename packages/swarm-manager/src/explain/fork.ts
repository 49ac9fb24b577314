import type { Caller, StateFork } from "@waggle/swarm-state";
import { createTimeSlicer } from "../clock.ts";
import type { ControlContext } from "../control/method.ts";
import { ControlError, controlErrorOf } from "../errors.ts";
import { PREVIEW_MS_MAX } from "./limits.ts";

export interface ForkWork extends Pick<
  ControlContext,
  "newId" | "nextTime" | "clock" | "systemClock" | "openData" | "openVolumes"
> {
  readonly fork: StateFork;
  /** The user whose change is tried. */
  readonly caller?: Caller | undefined;
  /** The time of the fork's transactions. */
  readonly time: { nowMs: number };
  readonly pause: () => Promise<void> | undefined;
  /** Whether the preview's deadline has passed. */
  readonly isLate: () => boolean;
}

/** Runs `use` on a private copy of the state. */
export async function withFork<T>(
  context: ControlContext,
  use: (work: ForkWork) => Promise<T>,
): Promise<T> {
  const { store, clock } = context;
  const time = { nowMs: Math.max(nowOf(context), store.latestMs + 1) };
  let fork: StateFork;
  try {
    fork = store.fork({ now: () => time.nowMs });
  } catch (cause) {
    const message = "this manager is busy with other explanations and plans. Try again.";
    throw new ControlError("unavailable", message, { cause });
  }
  const slicer = clock && createTimeSlicer(clock);
  const endMs = nowOf(context) + PREVIEW_MS_MAX;
  const isLate = (): boolean => nowOf(context) > endMs;
  try {
    return await use({ ...context, fork, time, pause: () => slicer?.pause(), isLate });
  } catch (error) {
    throw controlErrorOf(error);
  } finally {
    slicer?.stop();
    fork.close();
  }
}

function nowOf({ clock }: ControlContext): number {
  return clock?.now() ?? Date.now();
}
