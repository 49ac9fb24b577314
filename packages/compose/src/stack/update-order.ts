// Whether a new task starts before the old one stops, if the Compose file does not say it.
import type { EndpointSpecJson, MountJson, TaskSpecJson, UpdateConfigJson } from "@waggle/client";
import type { Named } from "../model/common.ts";
import type { ServiceContext } from "./context.ts";
import { declaresPorts } from "./scheduling.ts";

type Order = NonNullable<UpdateConfigJson["Order"]>;

/** A service's default order, and the labels that go with it. */
export interface DefaultOrder {
  readonly order: Order;
  readonly labels: Named<string>;
}

interface Translated {
  readonly task: TaskSpecJson;
  readonly endpoint: EndpointSpecJson;
  readonly routeLabels: Named<string>;
}

/**
 * The order of updates and rollbacks. Without declared ports, only the running task shows whether
 * it serves others. The order then holds until its node has reported that.
 */
export function defaultOrderOf(
  context: ServiceContext,
  { task, endpoint, routeLabels }: Translated,
): DefaultOrder {
  const { deploy, scale = 1 } = context.service;
  const chosen = deploy?.update_config?.order;
  // Otherwise a task with an anonymous volume, or a `VOLUME` of its image, stops before the next
  // one starts.
  const labels = chosen === "start-first" ? { "waggle.share-volumes": "true" } : {};
  if (!canRunTwice(task, endpoint)) return { order: "stop-first", labels };
  if (chosen !== undefined) return { order: chosen, labels };
  if (declaresPorts(context, routeLabels)) return { order: "start-first", labels };
  const hasMany = (deploy?.replicas ?? scale) > 1;
  const order = hasMany || context.dependencies.has(context.key) ? "start-first" : "stop-first";
  const isInferred = deploy?.rollback_config?.order === undefined;
  return { order, labels: isInferred ? { "waggle.inferred-order": order } : {} };
}

/**
 * Whether a new task may start beside the old one. Two databases on the same files would damage
 * them.
 */
function canRunTwice(
  { ContainerSpec, Networks = [] }: TaskSpecJson,
  { Ports = [] }: EndpointSpecJson,
): boolean {
  const { Mounts = [], Devices = [] } = ContainerSpec;
  const isShared = ({ Type, Source, ReadOnly }: MountJson): boolean =>
    Type === "volume" ? Source !== undefined : Type === "bind" && ReadOnly !== true;
  return (
    Devices.length === 0 &&
    !Mounts.some(isShared) &&
    !Ports.some(({ PublishMode }) => PublishMode === "host") &&
    !Networks.some(({ Target }) => Target === "host")
  );
}
