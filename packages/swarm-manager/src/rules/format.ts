import { hostnameOf, replicaNumber } from "@waggle/swarm-state/internal";
import type { StopCause, Task, View } from "@waggle/swarm-state";
import { NAMED_NODES_MAX, SHOWN_ERROR_CHARS_MAX } from "./limits.ts";

/** A service, task or node. It may have been deleted; its name is then its id. */
export interface NamedObject {
  readonly kind: "service" | "task" | "node";
  readonly id: string;
  /** For a task `SERVICE.SLOT`, or `SERVICE.HOSTNAME` in a global service. */
  readonly name: string;
}

export function namedNode(view: View, id: string): NamedObject {
  const node = view.get("node", id);
  const hostname = node === undefined ? "" : hostnameOf(node);
  return { kind: "node", id, name: hostname === "" ? id : hostname };
}

export function namedTask(view: View, task: Task): NamedObject {
  const replica = replicaNumber(task) ?? namedNode(view, task.nodeId).name;
  return { kind: "task", id: task.id, name: `${task.service.name}.${replica}` };
}

export function serviceOf({ serviceId, service }: Task): NamedObject {
  return { kind: "service", id: serviceId, name: service.name };
}

/**
 * Names a node in a command: by its id if the host name is ambiguous, or means something to a
 * shell.
 */
export function nodeArgument(view: View, id: string): string {
  const { name } = namedNode(view, id);
  return /^\w[\w.-]*$/.test(name) && [...view.listNamed("node", name)].length === 1 ? name : id;
}

/** Quotes a word for a shell, if necessary. */
export function shellQuote(word: string): string {
  return /^\w[\w.=:/-]*$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Abbreviates a list, such as `a, b, c and 2 more`. */
export function abbreviateList<T>(
  items: readonly T[],
  max: number,
  textOf: (item: T) => string,
): string {
  const more = items.length > max ? ` and ${items.length - max} more` : "";
  return items.slice(0, max).map(textOf).join(", ") + more;
}

export function nodeNames(view: View, ids: readonly string[]): string {
  return abbreviateList(ids, NAMED_NODES_MAX, (id) => namedNode(view, id).name);
}

/** Formats a count with its noun, such as `1 task` or `2 tasks`. */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** The size of data on a disk, as the command line prints it: `12 kB`, `41.5 MB`, `1.2 GB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** An amount of memory, in the units in which users reserve it: `512 MiB`, `1.5 GiB`. */
export function bytesText(bytes: number, round: (value: number) => number = Math.round): string {
  const [unit, size] = bytes >= 2 ** 30 ? ["GiB", 2 ** 30] : ["MiB", 2 ** 20];
  return `${round((100 * bytes) / size) / 100} ${unit}`;
}

export function cpusText(nanoCpus: number, round: (value: number) => number = Math.round): string {
  return pluralize(round(nanoCpus / 1e6) / 1_000, "CPU");
}

export function durationText(ms: number): string {
  if (ms < 120_000) return `${Number((Math.max(0, ms) / 1_000).toFixed(1))} s`;
  if (ms >= 3 * 86_400_000) return `${Math.round(ms / 86_400_000)} days`;
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3_600_000)} h`;
}

export function errorText({ status: { error, container } }: Task): string {
  if (error !== "") return error.slice(0, SHOWN_ERROR_CHARS_MAX);
  return container?.exitCode === undefined ? "no error given" : `exit code ${container.exitCode}`;
}

const STOP_CAUSES: Readonly<Record<StopCause, (node: string) => string>> = {
  "node-down": (node) => `node ${node} went down`,
  "node-drained": (node) => `node ${node} was drained`,
  "node-removed": (node) => `node ${node} was removed`,
  constraints: (node) => `node ${node} no longer met the constraints`,
  resources: (node) => `node ${node} no longer had the reserved resources`,
  "node-unsuitable": (node) => `node ${node} lacked the platform or a feature that it needs`,
  rebalance: (node) => `a rebalance took it off node ${node}`,
  update: () => "the service was updated",
  rollback: () => "the service was rolled back",
  restore: () => "the swarm was restored from a backup",
  duplicate: () => "an update left two tasks in its replica",
  "job-restarted": () => "the job was started again",
  "job-completed": () => "another task of its replica completed",
  volume: () => "a volume that it needs was moved, replaced or released",
};

/** The end of the sentence `It was stopped because …`. */
export function stopText(view: View, cause: StopCause, nodeId: string): string {
  return STOP_CAUSES[cause](namedNode(view, nodeId).name);
}
