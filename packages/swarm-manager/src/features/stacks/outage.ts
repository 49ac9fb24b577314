import type { Service, Task, View } from "@waggle/swarm-state";
import { routesOf } from "@waggle/swarm-state/internal";
import { stopsFirst } from "../../planner/successors.ts";
import { hostPortsOf } from "../../planner/task-predicates.ts";
import { updateConfigOf } from "../../planner/updater/update-progress.ts";
import { infersOrder } from "../../planner/updater/workers.ts";
import { holdMsOf, isWanted } from "../../rules/routes/hold.ts";
import type { StackOutage } from "./api.ts";

type Cause = Pick<StackOutage, "cause" | "subject" | "needsHost" | "isWorker">;

/**
 * Whether the change from `old` to `next`, which replaces these running tasks, leaves the service
 * without one for a while.
 */
export function outageOf(
  view: View,
  { old, next }: { readonly old: Service; readonly next: Service },
  replaced: readonly Task[],
): StackOutage | undefined {
  const { mode } = next.spec;
  const running = [...view.listBy("task", "running", old.id)].filter(isWanted).length;
  const replicas = mode.type === "replicated" ? mode.replicas : running;
  if (mode.type.endsWith("job") || replicas === 0 || replaced.length === 0) return undefined;
  const { parallelism } = updateConfigOf(next);
  const stopsAll =
    replaced.length >= running &&
    (parallelism === 0 || parallelism >= Math.min(running, replicas)) &&
    replaced.every((task) => stopsFirst(view, next, [task]));
  if (old.id === next.id && !stopsAll) return undefined;
  const holds = routesOf(next).flatMap((route) =>
    route.port === undefined ? [] : holdMsOf(route, next),
  );
  return {
    ...(old.id === next.id ? causeOf(next, replaced) : { cause: "recreated" }),
    ...(holds.length > 0 && { holdMs: Math.min(...holds) }),
  };
}

/**
 * The first thing that two tasks cannot share. A port comes first, because no update order helps
 * then.
 */
function causeOf(service: Service, replaced: readonly Task[]): Cause {
  const other = causeBesidesPorts(service, replaced);
  const ports = hostPortsOf(service.spec).filter(({ publishedPort }) => publishedPort > 0);
  if (ports.length === 0 && service.spec.task.container.engineNetwork !== "host") return other;
  const isBound = ports.some(({ address = "" }) => !["", "0.0.0.0", "::"].includes(address));
  return {
    cause: "port",
    ...(ports[0] && { subject: String(ports[0].publishedPort) }),
    ...((isBound || other.cause !== "order") && { needsHost: true }),
  };
}

function causeBesidesPorts(service: Service, replaced: readonly Task[]): Cause {
  const { mounts = [], devices = [] } = service.spec.task.container;
  const volume = mounts.find(({ type, source }) => type === "volume" && source !== "");
  if (volume !== undefined) return { cause: "volume", subject: volume.source };
  const path = mounts.find(({ type, readOnly }) => type === "bind" && !readOnly);
  if (path !== undefined) return { cause: "path", subject: path.source };
  const [unnamed] = replaced.flatMap(({ status }) => status.volumes ?? []);
  if (unnamed !== undefined) return { cause: "volume", subject: unnamed.target };
  if (devices.length > 0) return { cause: "device" };
  return { cause: "order", ...(infersOrder(service) && { isWorker: true }) };
}
