import type { Caller } from "@waggle/swarm-state";
import type { EnginePorts } from "../ports.ts";
import { controlOf } from "../routes/control.ts";
import { isRestricted, refusal, requireOwnService } from "./access.ts";
import { controlFor } from "./caller-control.ts";

/** The docker command prints it in place of a join token. */
const NO_TOKEN = "only-for-administrators";

/** Has every port, so that a new one does not compile without a decision. */
type EveryPort = { readonly [K in keyof Required<EnginePorts>]: EnginePorts[K] | undefined };

/** What routes get instead of the node's ports, for the request of a user. */
export function portsFor(ports: EnginePorts, caller: Caller | undefined): EnginePorts {
  if (caller === undefined) return ports;
  const control: EnginePorts["control"] = () => {
    const api = controlOf(ports);
    return api && controlFor(api, caller);
  };
  if (!isRestricted(caller)) return { ...ports, control };
  const refuse = (): Promise<never> =>
    Promise.reject(refusal(caller, "admin", "change the membership of a node"));
  const { tasks } = ports;
  const restricted: EveryPort = {
    control,
    swarm: {
      status: () => ports.swarm.status(),
      joinTokens: () => Promise.resolve({ worker: NO_TOKEN, manager: NO_TOKEN }),
      init: refuse,
      join: refuse,
      leave: refuse,
    },
    logs: {
      taskLogs: (task, options) => {
        requireOwnService(caller, "read the logs of", task.service);
        return ports.logs.taskLogs(task, options);
      },
    },
    tasks: tasks && {
      access: async (task, options) => {
        requireOwnService(caller, "enter a task of", task.service);
        return await tasks.access(task, options);
      },
    },
    system: ports.system,
    now: () => ports.now(),
    events: ports.events?.bind(ports),
    monitoring: ports.monitoring?.bind(ports),
    artifacts: ports.artifacts?.bind(ports),
    usage: ports.usage?.bind(ports),
    users: ports.users?.bind(ports),
    // To these users, the node has no Docker Engine.
    engine: undefined,
    attachments: undefined,
    volumes: undefined,
    localTasks: undefined,
    checkPath: undefined,
    logRequest: undefined,
  };
  return restricted as EnginePorts;
}
