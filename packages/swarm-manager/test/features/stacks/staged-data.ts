import { defaultTaskSpec } from "@waggle/swarm-state";
import {
  HOST_ACCESS_FEATURE,
  hostnameOf,
  STACK_LABEL,
  VOLUMES_FEATURE,
} from "@waggle/swarm-state/internal";
import type { Mount, NodeVolume } from "@waggle/swarm-state";
import { vi } from "vitest";
import type { StackPlan, StackSpec } from "../../../src/index.ts";
import { isLive } from "../../../src/planner/task-predicates.ts";
import { idOf } from "../../support/samples.ts";
import { service, StagedStack } from "./staged-stack.ts";

const NODES = ["a", "b", "c"];

type Place = Partial<NodeVolume> & { bytes: number; changedAtMs?: number };

export const named = (
  source: string,
  labels: Record<string, string> = { [STACK_LABEL]: "shop" },
): Mount => ({
  type: "volume",
  source,
  target: "/data",
  readOnly: false,
  volume: { labels },
});

export const bound = (source: string, readOnly = false): Mount => ({
  type: "bind",
  source,
  target: "/data",
  readOnly,
});

export const on = (name: string) => ({
  task: {
    placement: {
      ...defaultTaskSpec({ image: "" }).placement,
      constraints: [`node.hostname==${name}`],
    },
  },
});

/** A service as Compose files give it. The image `redis` has the `VOLUME` /data. */
export function app(
  name: string,
  version: string,
  mounts: readonly Mount[],
  { image = "app", ...more }: NonNullable<Parameters<typeof service>[2]> & { image?: string } = {},
) {
  const labels = mounts.some(({ type }) => type === "volume")
    ? { "waggle.pin-volumes": "true" }
    : {};
  return service(name, version, { labels, ...more, container: { image, mounts } });
}

/** The stack `shop` on the nodes a, b and c, which have volumes and paths. */
export class StagedData {
  readonly staged: StagedStack;
  readonly #places = new Map<string, Map<string, Place>>();

  private constructor(staged: StagedStack) {
    this.staged = staged;
    const { swarm } = staged;
    const { behaviour } = swarm;
    swarm.behaviour = (task) => {
      const { image, mounts = [] } = task.spec.container;
      const lacks = ({ type, source }: Mount) =>
        type === "bind" && !this.placesOf(this.nameOf(task.nodeId)).has(source);
      if (mounts.some(lacks)) {
        return { state: "rejected", error: "bind source path does not exist" };
      }
      const status = behaviour(task);
      if (!image.startsWith("redis") || mounts.length > 0) return status;
      const name = task.keptVolumes
        ? `${task.service.name}.${task.slot}.data`
        : task.id.padEnd(64, "f");
      const volumes =
        task.status.volumes ??
        (task.keptVolumes?.length ? task.keptVolumes : [{ name, target: "/data" }]);
      return status && { ...status, volumes };
    };
    swarm.openData = (node) => ({
      measure: (place) => {
        const found = this.placesOf(hostnameOf(node)).get(place);
        return Promise.resolve(
          found && {
            bytes: found.bytes,
            isEmpty: found.bytes === 0,
            changedAtMs: found.changedAtMs,
          },
        );
      },
      remove: (name) => {
        this.placesOf(hostnameOf(node)).delete(name);
        return this.report(hostnameOf(node));
      },
    });
  }

  static async start(): Promise<StagedData> {
    const data = new StagedData(await StagedStack.start());
    for (const name of NODES) await data.report(name);
    return data;
  }

  placesOf(node: string) {
    const places = this.#places.get(node) ?? new Map<string, Place>();
    this.#places.set(node, places);
    return places;
  }

  /** Gives nodes a volume, or a path. */
  async put(
    place: string,
    sizes: Record<string, number>,
    more: Partial<Place> = {},
  ): Promise<void> {
    for (const [node, mebibytes] of Object.entries(sizes)) {
      this.placesOf(node).set(place, { ...more, bytes: mebibytes * 2 ** 20 });
      await this.report(node);
    }
  }

  report(node: string): Promise<void> {
    const items = [...this.placesOf(node)]
      .filter(([name]) => !name.startsWith("/"))
      .map(([name, { identity = node, stack, isMounted }]) => ({
        name,
        identity,
        stack,
        isMounted,
      }));
    const engine = {
      version: "28",
      labels: {},
      executors: ["docker"],
      features: [HOST_ACCESS_FEATURE, VOLUMES_FEATURE],
    };
    return this.staged.swarm.connect(node, { engine: { ...engine, volumes: { items } } });
  }

  async kill(node: string): Promise<void> {
    await this.staged.swarm.disconnect(node, "bye");
    await this.staged.pass(10_000);
  }

  nameOf(nodeId: string): string {
    return NODES.find((name) => idOf(name) === nodeId) ?? "waiting";
  }

  /** The nodes of the service's live tasks, by slot. */
  nodesOf(name: string): string[] {
    const tasks = this.staged.swarm.tasks(name).filter(isLive);
    return tasks.sort((x, y) => x.slot - y.slot).map(({ nodeId }) => this.nameOf(nodeId));
  }

  async plan(spec: StackSpec): Promise<StackPlan> {
    const planned = this.staged.swarm.api.planStack({ name: "shop", spec });
    return (await Promise.all([planned, vi.dynamicImportSettled()]))[0];
  }
}
