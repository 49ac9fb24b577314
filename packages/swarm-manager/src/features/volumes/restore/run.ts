// The phases of a restore.
import type { RestoreOperation } from "@waggle/swarm-state/internal";
import { clearanceOf } from "../../../rules/deployment-points.ts";
import type { MoveAttempt } from "../move-attempt.ts";
import { groupIdOf, permanentError } from "../moving.ts";
import { completeRestore } from "./complete.ts";
import { RestoreSteps } from "./steps.ts";

/** Stages the data while the tasks run, stops the tasks, swaps, and changes the pins. */
export async function runRestore(attempt: MoveAttempt, restore: RestoreOperation): Promise<void> {
  const { volumes } = attempt;
  /** The rollback of a stack first stops its other services. @throws if it has ended. */
  const maySwap = (): boolean => {
    const clearance = clearanceOf(attempt.view, restore, groupIdOf(volumes[0].move));
    if (clearance === "ended") throw permanentError("its rollback has ended");
    return clearance === "go";
  };

  const all = volumes.map((volume) => new RestoreSteps(attempt, volume));
  await attempt.enter("copying");
  for (const steps of all) await steps.stage();
  // This throws if the rollback has ended meanwhile, so that no task is stopped needlessly.
  maySwap();
  await attempt.stopTasks();
  await attempt.until(maySwap);

  await attempt.setOverwriting(volumes, true);
  try {
    for (const steps of all) await steps.swap();
  } catch (error) {
    // A node that does not respond may have changed its volume.
    const checks = await Promise.allSettled(all.map((steps) => steps.isUntouched()));
    if (checks.every((check) => check.status === "fulfilled" && check.value)) {
      await attempt.setOverwriting(volumes, false);
    }
    throw error;
  }
  await attempt.complete(completeRestore);
}
