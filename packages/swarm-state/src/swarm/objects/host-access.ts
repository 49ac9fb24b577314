import type { Task } from "./task.ts";

/**
 * Feature flag in `engine.features`: the executor for containers applies the settings that
 * {@link needsHostAccess} checks for.
 */
export const HOST_ACCESS_FEATURE = "host-access";

/**
 * Whether a task has a privileged container, the host's processes, devices, options of a tmpfs, or
 * a port on one address. A custom executor may ignore these, and open the port on all addresses.
 */
export function needsHostAccess({
  spec: { container },
  hostPorts = [],
}: Pick<Task, "spec" | "hostPorts">): boolean {
  return (
    container.privileged === true ||
    container.hostPid === true ||
    container.devices !== undefined ||
    container.mounts?.some(({ tmpfs }) => tmpfs?.options !== undefined) === true ||
    hostPorts.some(({ address }) => address !== undefined)
  );
}
