import type { Caller, LogRights } from "@waggle/swarm-state";
import { isStackPattern, matchesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import { canAccessStack, accessDenied, requireOwnService } from "../access/access.ts";
import type { EnginePorts, LogsPort } from "../ports.ts";
import { requireControl } from "./control.ts";

/** The rights for a search, which may name a stack that has been removed. */
type RightsOfSearch = (stack: string | undefined) => LogRights;

/** The logs that a user without the role `admin` may read, for one request. */
export function logsFor(ports: EnginePorts, caller: Caller): LogsPort {
  const ofNode = ports.logs.ofNode?.bind(ports.logs);
  let rights: Promise<RightsOfSearch> | undefined;
  return {
    taskLogs: (task, options) => {
      requireOwnService(caller, "read the logs of", task.service);
      return ports.logs.taskLogs(task, options);
    },
    ...(ofNode && {
      ofNode: async (node) => {
        const [logs, own] = await Promise.all([
          ofNode(node),
          (rights ??= loadRights(ports, caller)),
        ]);
        return {
          search: (search, signal) => logs.search({ ...search, rights: own(search.stack) }, signal),
          prune: () => Promise.reject(accessDenied(caller, "admin", "delete logs")),
        };
      },
    }),
  };
}

async function loadRights(ports: EnginePorts, caller: Caller): Promise<RightsOfSearch> {
  const control = requireControl(ports);
  const user = (await control.listUsers()).find(({ name }) => name === caller.name);
  const services = (await control.listServices({ labels: [STACK_LABEL] }))
    .map(({ service: { id, spec } }) => ({ id, stack: spec.labels[STACK_LABEL] }))
    .filter(({ stack }) => canAccessStack(caller, stack));
  const sinceOf = (entry: string): number =>
    user?.addedStacks?.find(({ name }) => name === entry)?.sinceMs ??
    user?.createdAtMs ??
    ports.now();
  return (searched) => {
    // Nodes compare names, so patterns are replaced by the stacks that they match.
    const named = caller.stacks.filter((entry) => !isStackPattern(entry));
    const names = new Set([...named, ...services.map(({ stack }) => stack), searched]);
    const stacks = [...names].flatMap((name = "") => {
      const entries = caller.stacks.filter((entry) => matchesStack(entry, name));
      return entries.length === 0 ? [] : { name, sinceMs: Math.min(...entries.map(sinceOf)) };
    });
    return { stacks, serviceIds: services.map(({ id }) => id) };
  };
}
