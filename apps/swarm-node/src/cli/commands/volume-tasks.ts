// The parts of `volume` and `stack rm` that wait for the tasks of a volume.
import {
  type Client,
  type Clock,
  isClientError,
  type ServiceJson,
  type WaitingTaskJson,
} from "@waggle/client";
import { isNotFound, listStackServices, STACK_LABEL, waitFor } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine, renderLines } from "../../io/output.ts";
import { removeEach } from "../objects.ts";
import { removeStack } from "./stack-removal.ts";

const RETRY_MS = 500;
/** How long to wait for tasks to stop: longer than the usual grace periods of databases. */
const TASK_STOP_TIMEOUT_MS = 300_000;

/** Deletes a volume, or its old copy on a node. Waits for tasks that are still stopping. */
export async function removeVolume(
  client: Client,
  { name, node }: { readonly name: string; readonly node?: string | undefined },
  io: CliIo,
): Promise<void> {
  const { signal } = io;
  let refusal: unknown;
  const waiting = { timeoutMs: TASK_STOP_TIMEOUT_MS, pollMs: RETRY_MS, signal };
  const isRemoved = await waitFor(waiting, async () => {
    try {
      await client.volumes.remove(name, { node, signal });
      return true;
    } catch (error) {
      if (!isClientError(error) || error.status !== 503) throw error;
      if (refusal === undefined) {
        io.err(`${oneLine(name)}: waiting until its tasks have stopped, and its nodes answer\n`);
      }
      refusal = error;
      return undefined;
    }
  });
  if (isRemoved === undefined) throw refusal;
}

/**
 * The names of the volumes that a stack has created, and of its bind-mount paths that are pinned to
 * a node.
 */
export async function listStackVolumes(client: Client, stack: string): Promise<string[]> {
  const services = await listStackServices(client, stack);
  return (await client.volumes.list({ all: true }))
    .filter(({ Name, Stack }) =>
      Stack === undefined ? services.some((each) => createsVolume(each, Name)) : Stack === stack,
    )
    .map(({ Name }) => Name);
}

/** Removes a stack, and then these volumes of it. It can be repeated if a volume was left. */
export async function removeStackWithVolumes(
  client: Client,
  { stack, names }: { readonly stack: string; readonly names: readonly string[] },
  io: CliIo,
): Promise<void> {
  await removeStack(client, stack, io).catch((error: unknown) => {
    if (names.length === 0 || !isNotFound(error)) throw error;
  });
  const out = (line: string): void =>
    io.out(
      line.includes(":")
        ? `Removed the pin, and kept the files, of ${line}`
        : `Deleted volume ${line}`,
    );
  await removeEach(names, { out }, (name) => removeVolume(client, { name }, io));
}

/**
 * Whether the service creates this volume. Used where the volume's record names no stack:
 * for global services, and in data from before 0.6.0. An external volume has no label.
 */
function createsVolume({ Spec }: ServiceJson, name: string): boolean {
  const stack = Spec.Labels[STACK_LABEL];
  return (
    (Spec.Mode.Global !== undefined && name.startsWith(`${Spec.Name}.0.`)) ||
    (Spec.TaskTemplate.ContainerSpec.Mounts ?? []).some(
      ({ Source, VolumeOptions }) =>
        Source === name && VolumeOptions?.Labels?.[STACK_LABEL] === stack,
    )
  );
}

const POLL_MS = 250;
/** How long a task must stay up. One that cannot read its data often exits right after starting. */
const STEADY_MS = 1_500;
/** How long a problem is tolerated. A task may fail once while it waits for another. */
const PROBLEM_MS = 20_000;
/** How long to wait for tasks to run, including the image pull and the health check. */
const TASK_START_TIMEOUT_MS = 600_000;

/** Resolves when the tasks of these volumes run. Rejects with the reason if they do not. */
export async function waitForVolumeTasks(
  { volumes }: { readonly volumes: Pick<Client["volumes"], "list"> },
  names: readonly string[],
  io: Pick<CliIo, "err" | "signal">,
  clock?: Clock,
): Promise<void> {
  let [steadyMs, problemMs, shown] = [0, 0, ""];
  let waiting: readonly WaitingTaskJson[] = [];
  const options = { timeoutMs: TASK_START_TIMEOUT_MS, pollMs: POLL_MS, signal: io.signal, clock };
  await waitFor(options, async () => {
    // Tolerate failed requests for a while: the tasks start even during a leader election.
    const all = await volumes.list({ signal: io.signal }).catch((error: unknown) => {
      if ((problemMs += POLL_MS) >= PROBLEM_MS) throw error;
    });
    if (all !== undefined) {
      const own = all.filter(({ Name }) => names.includes(Name));
      waiting = own.flatMap(({ Waiting = [] }) => Waiting);
      steadyMs = waiting.length === 0 ? steadyMs + POLL_MS : 0;
      const isUnused = waiting.length === 0 && own.every(({ Services }) => Services.length === 0);
      if (steadyMs > STEADY_MS || isUnused) return true;
      if (waiting.some(({ Problem }) => Problem !== undefined)) problemMs += POLL_MS;
    }
    const line = [...new Set(waiting.map(({ Service }) => Service))].join(", ");
    if (line !== shown && line !== "") io.err(`Waiting for ${(shown = line)} to run.\n`);
    return problemMs >= PROBLEM_MS || undefined;
  });
  const first = waiting.find(({ Problem }) => Problem !== undefined) ?? waiting[0];
  if (first === undefined) return;
  throw new Error(
    `the data have arrived, but ${first.Service} does not run: ${oneLine(first.Problem ?? `its task is still ${first.State}`)}.` +
      ` The managers keep trying. See \`swarm-node explain service ${first.Service}\`.`,
  );
}

/**
 * One line for each replicated service of these volumes that has no running task. Call it after
 * {@link waitForVolumeTasks}.
 */
export async function describeIdleServices(
  client: {
    readonly volumes: Pick<Client["volumes"], "list">;
    readonly services: Pick<Client["services"], "list">;
  },
  names: readonly string[],
): Promise<string> {
  const volumes = (await client.volumes.list()).filter(({ Name }) => names.includes(Name));
  const serviceNames = volumes.flatMap(({ Services }) => Services);
  if (serviceNames.length === 0) return "";
  const services = await client.services.list({ status: true, filters: { name: serviceNames } });
  const lines = services.flatMap(({ Spec: { Name: name, Mode }, ServiceStatus: status }) => {
    if (
      !serviceNames.includes(name) ||
      Mode.Replicated === undefined ||
      status?.RunningTasks !== 0
    ) {
      return [];
    }
    return Mode.Replicated.Replicas === 0
      ? `${name} is scaled to 0, so it does not run. To start it: swarm-node service scale ${name}=1`
      : `${name} has ended, and does not run. To run it again: swarm-node service update --force ${name}`;
  });
  return renderLines(lines);
}
