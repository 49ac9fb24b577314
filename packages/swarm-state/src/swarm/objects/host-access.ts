import type { Task } from "./task.ts";

/**
 * Feature flag in `engine.features`: the node supports the settings that {@link needsHostAccess}
 * checks for.
 */
export const HOST_ACCESS_FEATURE = "host-access";

/** Feature flag in `engine.features`: the node supports `hostPid`. */
export const HOST_PID_FEATURE = "host-pid";

/**
 * Whether a task has a privileged container, devices, options of a tmpfs, or a port on one address.
 * Earlier releases would ignore these, and open the port on all addresses.
 */
export function needsHostAccess({
  spec: { container },
  hostPorts = [],
}: Pick<Task, "spec" | "hostPorts">): boolean {
  return (
    container.privileged === true ||
    container.devices !== undefined ||
    container.mounts?.some(({ tmpfs }) => tmpfs?.options !== undefined) === true ||
    hostPorts.some(({ address }) => address !== undefined)
  );
}
