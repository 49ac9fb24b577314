import type { ControlApi } from "@waggle/swarm-manager";
import type { Caller, LogRights } from "@waggle/swarm-state";
import { grantedSinceMs, isStackPattern, STACK_LABEL } from "@waggle/swarm-state/internal";
import { canAccessStack, accessDenied, requireOwnService } from "../access/access.ts";
import type { EnginePorts, LogsPort } from "../ports.ts";
import { requireControl } from "./control.ts";

/** The rights for a search, which may name a stack that has been removed. */
type RightsOfSearch = (stack: string | undefined) => LogRights;

/**
 * The logs that a user without the role `admin` may read, for one request.
 * @param own - Returns the control API with the user's rights.
 */
export function logsFor(ports: EnginePorts, own: () => ControlApi, caller: Caller): LogsPort {
  const ofNode = ports.logs.ofNode?.bind(ports.logs);
  let rights: Promise<RightsOfSearch> | undefined;
  return {
    taskLogs: (task, options) => {
      requireOwnService(caller, "read the logs of", task.service);
      return ports.logs.taskLogs(task, options);
    },
    ...(ofNode && {
      ofNode: async (node) => {
        const [logs, rightsOf] = await Promise.all([
          ofNode(node),
          (rights ??= loadRights(ports, own(), caller)),
        ]);
        return {
          search: (search, signal) =>
            logs.search({ ...search, rights: rightsOf(search.stack) }, signal),
          prune: () => Promise.reject(accessDenied(caller, "admin", "delete logs")),
        };
      },
    }),
  };
}

async function loadRights(
  ports: EnginePorts,
  own: ControlApi,
  caller: Caller,
): Promise<RightsOfSearch> {
  const user = (await requireControl(ports).listUsers()).find(({ name }) => name === caller.name);
  const services = (await own.listServices())
    .map(({ service: { id, spec } }) => ({ id, stack: spec.labels[STACK_LABEL] }))
    .filter(({ stack }) => canAccessStack(caller, stack));
  return (searched) => {
    // Nodes compare names, so patterns are replaced by the stacks that they match.
    const named = caller.stacks.filter((entry) => !isStackPattern(entry));
    const names = new Set([...named, ...services.map(({ stack }) => stack), searched]);
    const stacks = [...names].flatMap((name = "") =>
      canAccessStack(caller, name) ? { name, sinceMs: grantedSinceMs(user, caller, name) } : [],
    );
    return { stacks, serviceIds: services.map(({ id }) => id) };
  };
}
