import { join } from "node:path";
import { PROGRAM_TIMEOUT_MS } from "../../limits.ts";
import { isAccessible } from "../../system/files.ts";
import { runProgram } from "../../system/run-program.ts";
import type { TaskNetwork } from "../../task-networks.ts";
import { DEVICE_GROUP, addressCommands, vethCommands } from "./commands.ts";

/** Where `ip netns` stores namespaces. */
const NAMESPACES = "/var/run/netns";

/** The network namespace of a task. `ip netns` lists it too. */
export function namespaceFile(taskId: string): string {
  return join(NAMESPACES, nameOf(taskId));
}

/**
 * Replaces the task's namespace by a new one with an address in each network. Removes it again if
 * that fails.
 */
export async function createNamespace(
  taskId: string,
  networks: readonly TaskNetwork[],
): Promise<void> {
  await removeNamespace(taskId);
  const name = nameOf(taskId);
  try {
    await ip(["netns", "add", name]);
    await ip(["-batch", "-"], vethCommands(taskId, name, networks));
    await ip(["-n", name, "-batch", "-"], addressCommands(networks));
  } catch (error) {
    await removeNamespace(taskId);
    throw error;
  }
}

/** Deletes the task's namespace and its devices, if they exist. */
export async function removeNamespace(taskId: string): Promise<void> {
  if (!(await isAccessible(namespaceFile(taskId)))) return;
  const name = nameOf(taskId);
  // A process that left the task's process group may keep the namespace alive. Without devices it
  // has no address any more. This command fails if there are no devices.
  await ip(["-n", name, "link", "delete", "group", DEVICE_GROUP]).catch(() => undefined);
  try {
    await ip(["netns", "delete", name]);
  } catch (error) {
    // Another call may have deleted it already.
    if (await isAccessible(namespaceFile(taskId))) throw error;
  }
}

function nameOf(taskId: string): string {
  return `waggle-${taskId}`;
}

function ip(args: readonly string[], input = ""): Promise<string> {
  return runProgram("ip", args, { input, timeoutMs: PROGRAM_TIMEOUT_MS });
}
