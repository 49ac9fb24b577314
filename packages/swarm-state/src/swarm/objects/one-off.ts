import type { TerminalSize } from "../ports/task-access.ts";
import type { Labels } from "./fields.ts";

/**
 * The label of a one-off command: a job with one task, which starts when a client attaches to it.
 * The value is the name of the service whose settings the command has.
 */
export const ONE_OFF_LABEL = "waggle.one-off";

/** On a one-off command: the first size of its terminal, as `ROWSxCOLUMNS`. */
export const ONE_OFF_SIZE_LABEL = "waggle.one-off.size";

interface Labelled {
  readonly labels: Labels;
}

/** Whether a service is a one-off command. Accepts a service spec or `Task.service`. */
export function isOneOff({ labels }: Labelled): boolean {
  return labels[ONE_OFF_LABEL] !== undefined;
}

export function firstTerminalSize({ labels }: Labelled): TerminalSize | undefined {
  const size = /^(\d{1,5})x(\d{1,5})$/.exec(labels[ONE_OFF_SIZE_LABEL] ?? "");
  return size === null ? undefined : { rows: Number(size[1]), columns: Number(size[2]) };
}
