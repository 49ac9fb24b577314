import { setTimeout } from "node:timers/promises";
import { type Client, isClientError, type ServiceJson } from "@waggle/client";
import { isNotFound, servicesOfStack, STACK_LABEL } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { removeEach } from "../objects.ts";

const RETRY_MS = 500;
/** Longer than the usual grace periods of databases. */
const WAIT_MS_MAX = 300_000;

/** Deletes a volume, or its old copy on a node. Waits for tasks that still stop. */
export async function removeVolume(
  client: Client,
  { name, node }: { readonly name: string; readonly node?: string | undefined },
  io: CliIo,
): Promise<void> {
  const { signal } = io;
  const endMs = Date.now() + WAIT_MS_MAX;
  for (let isFirst = true; ; isFirst = false) {
    try {
      await client.volumes.remove(name, { node, signal });
      return;
    } catch (error) {
      if (!isClientError(error) || error.status !== 503 || Date.now() > endMs) throw error;
      if (isFirst)
        io.err(`${oneLine(name)}: waiting until its tasks have stopped, and its nodes answer\n`);
    }
    await setTimeout(RETRY_MS, undefined, { signal });
  }
}

/** Removes a stack, and then the volumes that it has created. It can be repeated if a volume was left. */
export async function removeStackWithVolumes(
  client: Client,
  stack: string,
  io: CliIo,
): Promise<void> {
  const services = await servicesOfStack(client, stack);
  const names = (await client.volumes.list({ all: true }))
    .filter(({ Name, Stack }) =>
      Stack === undefined ? services.some((each) => creates(each, Name)) : Stack === stack,
    )
    .map(({ Name }) => Name);
  await client.stacks.remove(stack).catch((error: unknown) => {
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

/** For volumes whose pin names no stack: those of global services, and of earlier releases. An external one has no label. */
function creates({ Spec }: ServiceJson, name: string): boolean {
  const stack = Spec.Labels[STACK_LABEL];
  return (
    (Spec.Mode.Global !== undefined && name.startsWith(`${Spec.Name}.0.`)) ||
    (Spec.TaskTemplate.ContainerSpec.Mounts ?? []).some(
      ({ Source, VolumeOptions }) =>
        Source === name && VolumeOptions?.Labels?.[STACK_LABEL] === stack,
    )
  );
}
