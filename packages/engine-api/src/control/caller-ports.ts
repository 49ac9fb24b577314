import type { ControlApi, ReadOptions } from "@waggle/swarm-manager";
import type { Caller, VolumeAccess } from "@waggle/swarm-state";
import { isStackUser } from "@waggle/swarm-state/internal";
import { isRestricted, accessDenied, requireAccess, requireOwnService } from "../access/access.ts";
import type { EnginePorts } from "../ports.ts";
import { logsFor } from "./caller-logs.ts";
import { requireControl } from "./control.ts";
import { type AskRegistry, requireImageAccess } from "./image-access.ts";
import { type ResultFilter, METHODS } from "./methods.ts";

/** The docker command prints it in place of a join token. */
const NO_TOKEN = "only-for-administrators";

/**
 * Requires every member of `EnginePorts`, so that a new one does not compile until its access is
 * decided.
 */
type EveryPort = { readonly [K in keyof Required<EnginePorts>]: EnginePorts[K] | undefined };

/** Returns the API's dependencies, restricted to what the caller may do. */
export function portsFor(
  ports: EnginePorts,
  caller: Caller | undefined,
  askRegistry: AskRegistry,
): EnginePorts {
  if (caller === undefined) return ports;
  const control: EnginePorts["control"] = () => {
    const api = ports.control();
    return api && controlFor(api, caller, askRegistry);
  };
  if (!isRestricted(caller)) return { ...ports, control };
  const refuse = (): Promise<never> =>
    Promise.reject(accessDenied(caller, "admin", "change the membership of a node"));
  const { tasks } = ports;
  const volumes = ports.volumes?.bind(ports);
  const restricted: EveryPort = {
    control,
    swarm: {
      status: () => ports.swarm.status(),
      joinTokens: () => Promise.resolve({ worker: NO_TOKEN, manager: NO_TOKEN }),
      init: refuse,
      join: refuse,
      leave: refuse,
    },
    logs: logsFor(ports, () => controlFor(requireControl(ports), caller, askRegistry), caller),
    tasks: tasks && {
      access: async (task, options) => {
        requireOwnService(caller, "enter a task of", task.service);
        return await tasks.access(task, options);
      },
    },
    volumes: volumes && (async (node, signal) => uploadsOnly(await volumes(node, signal), caller)),
    system: ports.system,
    now: () => ports.now(),
    events: ports.events?.bind(ports),
    monitoring: ports.monitoring?.bind(ports),
    artifacts: ports.artifacts?.bind(ports),
    usage: ports.usage?.bind(ports),
    disks: ports.disks?.bind(ports),
    routeTraffic: ports.routeTraffic?.bind(ports),
    users: ports.users?.bind(ports),
    // To these users, the node has no Docker Engine.
    engine: undefined,
    attachments: undefined,
    localTasks: undefined,
    checkPath: undefined,
    logRequest: undefined,
  };
  return restricted as EnginePorts;
}

/** Restricts volume access to uploading initial data. The leader then moves the data into place. */
function uploadsOnly(access: VolumeAccess, caller: Caller): VolumeAccess {
  const refuse = (): never => {
    throw accessDenied(caller, "admin", "read or replace a volume");
  };
  const refuseAll = <T extends object>(methods: T): T =>
    Object.fromEntries(Object.keys(methods).map((name) => [name, refuse])) as T;
  const { files, copies, points } = access;
  return {
    inspect: (name) => access.inspect(name),
    write: (name, archive, options) => access.write(name, archive, { ...options, replaces: false }),
    discard: (name, moveId) => access.discard(name, moveId),
    read: refuse,
    checksums: refuse,
    files: {
      obstacle: () => files.obstacle(),
      stage: (name, archive, options) => files.stage(name, archive, options),
      stateOf: refuse,
      pack: refuse,
      digests: refuse,
      swap: refuse,
      leave: refuse,
    },
    copies: refuseAll(copies),
    points: refuseAll(points),
  };
}

type AnyMethod = (request: unknown, options?: ReadOptions) => Promise<unknown>;

/**
 * Wraps the control API to enforce the caller's rights. A handler that uses only this API cannot
 * reveal or change more than the caller may. The manager hides other stacks from a user of some
 * stacks, and the rules here remove secrets.
 */
function controlFor(control: ControlApi, caller: Caller, askRegistry: AskRegistry): ControlApi {
  const methods = control as unknown as Readonly<Record<string, AnyMethod>>;
  const api: Record<string, AnyMethod> = {};
  for (const [method, rule] of Object.entries(METHODS)) {
    api[method] = async (request, options) => {
      if (caller.role === "deploy") {
        await requireImageAccess({ caller, control, askRegistry }, method, request);
      }
      if (rule === "write") return control.writeAs({ caller, method, request });
      if (rule === "admin") requireAccess(caller, "admin", "read this");
      const isOwnRead = rule === "checked" || isStackUser(caller);
      const result = await (isOwnRead
        ? control.readAs({ caller, method, request }, options)
        : methods[method]?.(request, options));
      if (typeof rule === "string" || !isRestricted(caller)) return result;
      return (rule as ResultFilter<unknown, unknown>)(result, { caller, request, control });
    };
  }
  // The table has exactly the methods of ControlApi.
  return api as unknown as ControlApi;
}
