// The stack of the model: a database, a web server with a migration, a worker, and a file server
// with a second volume.
import type { Random } from "@waggle/simkit";
import type { StackSpec } from "@waggle/swarm-manager";
import {
  STANDBY_EVERY_LABEL,
  STANDBY_FAILOVER_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_AGE_LABEL,
} from "@waggle/swarm-state/internal";
import type { RestartPolicy, ServiceSpec } from "@waggle/swarm-state";
import { networkSpec } from "../service-specs.ts";
import { serviceOf, volume } from "../shop.ts";

export const ROWS = "shop_rows";
export const FILES = "shop_files";
export const EVERY_SECONDS = 30;

export const POLICIES = {
  always: { condition: "any" },
  "on-failure": { condition: "on-failure" },
  "on-failure:2": { condition: "on-failure", maxAttempts: 2 },
  "twice a minute": { condition: "any", maxAttempts: 2, windowMs: 60_000 },
  no: { condition: "none" },
} as const satisfies Record<string, Partial<RestartPolicy>>;

/**
 * What a program does when it loses its database. One that `hangs` never connects again, and has
 * `restart: true` in its `depends_on`.
 */
export type Reaction = "exits" | "reconnects" | "hangs";

export interface ServerSettings {
  readonly restart: keyof typeof POLICIES;
  readonly reaction?: Reaction;
  readonly replicas?: number;
  /** Its reservation. A host has 1,024. */
  readonly megabytes?: number;
  readonly hostPort?: number;
  readonly constraint?: string;
}

/** What all revisions of a stack have in common. */
export interface Settings {
  readonly db: ServerSettings;
  readonly web?: ServerSettings;
  readonly worker?: ServerSettings;
  readonly files?: ServerSettings;
  /** More labels for the services with a volume. */
  readonly labels?: Readonly<Record<string, string>>;
}

export function drawSettings(random: Random): Settings {
  const restart = () => random.pick(Object.keys(POLICIES) as ServerSettings["restart"][]);
  const reaction = () => random.pick<Reaction>(["exits", "exits", "reconnects", "hangs"]);
  const port = (hostPort: number) => (random.chance(0.3) ? { hostPort } : {});
  const isTight = random.chance(0.4);
  const reserved = (...sizes: number[]) => (isTight ? { megabytes: random.pick(sizes) } : {});
  return {
    db: { restart: restart(), ...reserved(500), ...port(5432) },
    web: {
      restart: restart(),
      reaction: reaction(),
      replicas: random.pick(isTight ? [1, 4, 6] : [1, 2]),
      ...reserved(200, 300),
    },
    // It may want the port of the database.
    worker: { restart: restart(), reaction: reaction(), ...reserved(0, 100), ...port(5432) },
    ...(random.chance(0.2) && { labels: { [STANDBY_MAX_AGE_LABEL]: "45s" } }),
    ...(random.chance(0.4) && { files: { restart: restart() } }),
  };
}

/** Revision `version` migrates the database to the schema of that number. */
export function specOf(settings: Settings, version: number): StackSpec {
  const labels = {
    [STANDBY_EVERY_LABEL]: `${EVERY_SECONDS}s`,
    [STANDBY_KEEP_LABEL]: "1d",
    [STANDBY_FAILOVER_LABEL]: "auto",
    ...settings.labels,
  };
  const env = [`VERSION=${version}`];
  const migration = serviceOf("shop_job", {
    env: [...env, "SIMULATED_RUN_MS=1000", "SIMULATED_EXIT_CODE=0"],
  });
  const { db, web, worker, files } = settings;
  const services = [
    serverOf("db", db, { labels, source: ROWS }),
    web && { ...serverOf("web", web, { env }), preStart: [migration] },
    worker && serverOf("worker", worker, {}),
    files && serverOf("files", files, { labels, source: FILES }),
  ].filter((service) => service !== undefined);
  return { services, networks: [networkSpec("shop_default")], secrets: [], configs: [] };
}

function serverOf(
  role: string,
  { restart, reaction, replicas = 1, megabytes = 0, hostPort, constraint }: ServerSettings,
  { labels = {}, env = [], source }: { labels?: object; env?: string[]; source?: string },
): StackSpec["services"][number] {
  const { spec, ...service } = serviceOf(
    `shop_${role}`,
    { env: [...env, "SIMULATED_STOP_MS=100"], mounts: source ? [volume(source)] : undefined },
    { labels: { ...labels }, mode: { type: "replicated", replicas } },
  );
  const task = {
    ...spec.task,
    restart: { ...spec.task.restart, delayMs: 3_000, ...POLICIES[restart] },
    reservations: { nanoCpus: 0, memoryBytes: megabytes * 2 ** 20 },
    placement: { ...spec.task.placement, constraints: constraint ? [constraint] : [] },
  };
  const database = { service: "shop_db", condition: "started", isRequired: true } as const;
  return {
    ...service,
    spec: { ...spec, task, ...(hostPort && { endpoint: endpointOf(hostPort) }) },
    dependsOn: reaction ? [{ ...database, restarts: reaction === "hangs" }] : [],
    preStart: [],
  };
}

function endpointOf(port: number): ServiceSpec["endpoint"] {
  const numbers = { targetPort: port, publishedPort: port };
  return { mode: "vip", ports: [{ name: "", protocol: "tcp", publishMode: "host", ...numbers }] };
}
