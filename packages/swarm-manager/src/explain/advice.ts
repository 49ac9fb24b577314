// Advice on how to change a service. For a service of a stack it names the Compose file, because
// the next deployment would undo a command.
import type { Annotations, Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";

export function isOfStack({ labels }: Annotations): boolean {
  return STACK_LABEL in labels;
}

/**
 * Returns advice as a command or as an edit of the Compose file. `command` is such as
 * `update --replicas 2 web`, and `edit` such as "set `deploy.replicas: 2`".
 */
export function howToChange(service: Annotations, command: string, edit: string): string {
  return isOfStack(service)
    ? `${edit} in the Compose file, and deploy again`
    : `\`swarm-node service ${command}\``;
}

export function howToScaleUp(service: Annotations): string {
  return howToChange(service, `scale ${service.name}=1`, "set `deploy.replicas: 1`");
}

export function howToRunAgain({ service, jobIteration }: Task): string {
  if (!isOfStack(service)) return `\`swarm-node service update --force ${service.name}\``;
  return jobIteration === undefined
    ? `\`swarm-node restart ${service.name}\``
    : "deploy the stack again";
}
