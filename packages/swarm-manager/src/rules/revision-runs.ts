// Which deployments of a stack have run on its data.
import type { Deployment, Stack } from "@waggle/swarm-state";

/** Whether the latest deployment has neither reached a service nor replaced data. */
export function isUntouched({ deployment: { state, data }, progress }: Stack): boolean {
  if (state === "deployed" || data?.phase === "done") return false;
  return progress.every((service) => service.state === "waiting");
}

/** The kept deployments that have run, oldest first. The last one is still running. */
export function runsOf(stack: Stack): Deployment[] {
  const earlier = stack.history.filter((each) => each.isUntouched !== true);
  return isUntouched(stack) ? earlier : [...earlier, stack.deployment];
}
