// A random stack, whose services differ in all that decides whether they survive a machine.
import type { Random } from "@waggle/simkit";
import type { StackSpec } from "@waggle/swarm-manager";
import type { ServiceSpec } from "@waggle/swarm-state";
import {
  PIN_VOLUMES_LABEL,
  STANDBY_EVERY_LABEL,
  STANDBY_FAILOVER_LABEL,
} from "@waggle/swarm-state/internal";
import { networkSpec } from "../service-specs.ts";
import { serviceOf, volume } from "../shop.ts";

const NAMES = ["api", "cache", "db", "files", "web"];

const VOLUME_LABELS = {
  pinned: {},
  unpinned: { [PIN_VOLUMES_LABEL]: "false" },
  manual: { [STANDBY_EVERY_LABEL]: "10s" },
  auto: { [STANDBY_EVERY_LABEL]: "10s", [STANDBY_FAILOVER_LABEL]: "auto" },
};

export interface ServiceSettings {
  readonly name: string;
  readonly replicas: number | "global";
  readonly volume?: keyof typeof VOLUME_LABELS | undefined;
  readonly restarts: boolean;
  readonly constraint?: string | undefined;
  /** Its reservation. A host has 1,024. */
  readonly megabytes: number;
  readonly hasHostPort: boolean;
}

export function drawServices(random: Random, hosts: number): ServiceSettings[] {
  const isTight = random.chance(0.35);
  const host = () => `host-${1 + random.integer(hosts)}`;
  return Array.from({ length: random.range(2, 6) }, (_, at) => {
    const kinds = ["pinned", "unpinned", "manual", "auto", "auto", "auto"] as const;
    const kind = random.chance(0.5) ? random.pick(kinds) : undefined;
    const constraints = [
      `node.hostname==${host()}`,
      `node.hostname!=${host()}`,
      "node.role==manager",
    ];
    return {
      name: `shop_${NAMES[at]}`,
      replicas: kind === undefined ? random.pick([1, 1, 2, 3, "global"] as const) : 1,
      volume: kind,
      restarts: random.chance(0.85),
      constraint: hosts > 1 && random.chance(0.25) ? random.pick(constraints) : undefined,
      megabytes: isTight ? random.pick([0, 300, 600]) : 0,
      hasHostPort: random.chance(0.15),
    };
  });
}

export function specOf(services: readonly ServiceSettings[]): StackSpec {
  const networks = [networkSpec("shop_default")];
  return { services: services.map(stackServiceOf), networks, secrets: [], configs: [] };
}

function stackServiceOf(settings: ServiceSettings): StackSpec["services"][number] {
  const { name, replicas, volume: kind, restarts, constraint, megabytes, hasHostPort } = settings;
  const { spec, ...service } = serviceOf(
    name,
    { env: ["SIMULATED_STOP_MS=100"], mounts: kind && [volume(`${name}_data`)] },
    {
      labels: kind === undefined ? {} : VOLUME_LABELS[kind],
      mode: replicas === "global" ? { type: "global" } : { type: "replicated", replicas },
    },
  );
  const task: ServiceSpec["task"] = {
    ...spec.task,
    restart: { ...spec.task.restart, condition: restarts ? "any" : "none" },
    reservations: { nanoCpus: 0, memoryBytes: megabytes * 2 ** 20 },
    placement: { ...spec.task.placement, constraints: constraint ? [constraint] : [] },
  };
  const port = {
    name: "",
    protocol: "tcp",
    publishMode: "host",
    targetPort: 80,
    publishedPort: 81,
  } as const;
  const endpoint = hasHostPort ? ({ mode: "vip", ports: [port] } as const) : spec.endpoint;
  return { ...service, spec: { ...spec, task, endpoint }, dependsOn: [], preStart: [] };
}
