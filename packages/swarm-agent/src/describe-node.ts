import type { GenericResource, Labels, NodeDescription } from "@waggle/swarm-state";
import { ENGINE_PLATFORM_FEATURE, limitConditions } from "@waggle/swarm-state/internal";
import type { Executor, ExecutorDescription } from "./executor.ts";

type LastDescriptions = Map<string, ExecutorDescription>;

/**
 * Adds to a node's description what its executors report. Executors that cannot run tasks now are
 * left out, except for their last labels, platform and volumes: without these, the managers would
 * stop running tasks whose constraints need them, and start a task without its data.
 * @param last The last descriptions, by the name of the executor. It is updated.
 */
export function describeNode(
  node: NodeDescription,
  executors: readonly Executor[],
  last: LastDescriptions = new Map(),
): NodeDescription {
  const available = executors.flatMap((executor) => {
    const description: ExecutorDescription | undefined =
      executor.describe === undefined ? {} : executor.describe();
    return description === undefined ? [] : [{ name: executor.name, ...description }];
  });
  for (const each of available) last.set(each.name, each);
  const platforms = [...last.values()]
    .flatMap((each) => each.features ?? [])
    .filter((feature) => feature.startsWith(ENGINE_PLATFORM_FEATURE));
  const plugins = [
    ...(node.engine.plugins ?? []),
    ...available.flatMap((each) => each.plugins ?? []),
  ];
  const processLimits = available.flatMap((each) => each.processLimits ?? []);
  const features = [
    ...new Set([
      ...[node.engine, ...available].flatMap((each) => each.features ?? []),
      ...platforms,
    ]),
  ];
  const volumes = [...last.values()].find((each) => each.volumes !== undefined)?.volumes;
  const generic = genericOf(node, available);
  const conditions = limitConditions([
    ...(node.conditions ?? []),
    ...executors.flatMap((executor) => executor.conditions?.() ?? []),
  ]);
  return {
    ...node,
    ...(conditions.length === 0 ? {} : { conditions }),
    ...(generic.length === 0 ? {} : { resources: { ...node.resources, generic } }),
    engine: {
      ...node.engine,
      version:
        available.find(({ version }) => version !== undefined)?.version ?? node.engine.version,
      labels: [...last.values()].reduce<Labels>(
        (all, own) => ({ ...all, ...own.labels }),
        node.engine.labels,
      ),
      executors: available.map(({ name }) => name),
      ...(plugins.length === 0 ? {} : { plugins }),
      ...(processLimits.length === 0 ? {} : { processLimits }),
      ...(features.length === 0 ? {} : { features }),
      ...(volumes && { volumes }),
    },
  };
}

/** The node's own generic resources, and those kinds that only its executors have. */
function genericOf(
  { resources }: NodeDescription,
  executors: readonly ExecutorDescription[],
): readonly GenericResource[] {
  const byKind = new Map<string, GenericResource>();
  const all = [
    ...(resources.generic ?? []),
    ...executors.flatMap(({ genericResources = [] }) => genericResources),
  ];
  for (const resource of all) if (!byKind.has(resource.kind)) byKind.set(resource.kind, resource);
  return [...byKind.values()];
}
