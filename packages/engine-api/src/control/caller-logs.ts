import { type Caller, type LogRights, STACK_LABEL } from "@waggle/swarm-state";
import { canAccessStack, accessDenied, requireOwnService } from "../access/access.ts";
import type { EnginePorts, LogsPort } from "../ports.ts";
import { requireControl } from "./control.ts";

/** The logs that a user without the role `admin` may read, for one request. */
export function logsFor(ports: EnginePorts, caller: Caller): LogsPort {
  const ofNode = ports.logs.ofNode?.bind(ports.logs);
  let rights: Promise<LogRights> | undefined;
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
          search: (search, signal) => logs.search({ ...search, rights: own }, signal),
          prune: () => Promise.reject(accessDenied(caller, "admin", "delete logs")),
        };
      },
    }),
  };
}

async function loadRights(ports: EnginePorts, caller: Caller): Promise<LogRights> {
  const control = requireControl(ports);
  const user = (await control.listUsers()).find(({ name }) => name === caller.name);
  const services = await control.listServices({ labels: [STACK_LABEL] });
  const sinceMs = user?.createdAtMs ?? ports.now();
  return {
    stacks: caller.stacks.map(
      (name) => user?.addedStacks?.find((each) => each.name === name) ?? { name, sinceMs },
    ),
    serviceIds: services.flatMap(({ service }) =>
      canAccessStack(caller, service.spec.labels[STACK_LABEL]) ? [service.id] : [],
    ),
  };
}
