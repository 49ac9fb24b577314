import { createHash } from "node:crypto";
import type { StackSpec } from "@waggle/swarm-manager";
import {
  type ContainerSpec,
  DEFAULT_UPDATE_CONFIG,
  defaultServiceSpec,
  defaultTaskSpec,
  type Mount,
  type StackService,
} from "@waggle/swarm-state";
import {
  COMPOSE_LABEL,
  PIN_VOLUMES_LABEL,
  SCHEDULE_LABEL,
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  storedImageName,
} from "@waggle/swarm-state/internal";
import { networkSpec } from "./service-specs.ts";

export const SHOP = "shop";
export const BACKUP = "shop_backup";
export const CACHE = "shop_cache";
export const MEMBERS = ["shop_kv1", "shop_kv2", "shop_kv3"];
export const SEED = "shop_seed";
export const MIGRATION = "shop_api-pre-start-1";
/** The replicas of the API use it concurrently. Each other volume has one writer. */
export const SHARED_VOLUME = "shop_uploads";

/** One revision of the stack. */
export interface Wish {
  readonly version: number;
  readonly password: string;
  readonly order: "stop-first" | "start-first";
  /** The name of the database. Its volume stays the same. */
  readonly database: "shop_db" | "shop_postgres";
  /** The time that the database needs to shut down. */
  readonly stopMs: number;
  readonly migrationMs: number;
  /** Also whether it has a set-up service without `restart`. */
  readonly hasWorker: boolean;
  /** Its image has a `VOLUME`, so each replica has data of its own. */
  readonly hasCache: boolean;
  /** Three members that name each other. A new password replaces them. */
  readonly hasCluster: boolean;
  readonly hasBackup: boolean;
  readonly hasUploads: boolean;
  readonly hasRoute: boolean;
  readonly hasStoredImage: boolean;
  /** Whether the database and the cache ask for standby copies. */
  readonly hasStandby: boolean;
  /** Whether these copies are kept as points in time. */
  readonly hasPoints: boolean;
  /** What always fails in this revision. */
  readonly flaw: "migration" | "api" | undefined;
}

function blobOf(text: string) {
  const bytes = Buffer.from(text);
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  return { digest, size: bytes.length, bytes };
}

function imageOf(program: string) {
  const library = Array.from({ length: 8_000 }, (_, line) => line).join("\n");
  const [config, layer] = [blobOf("{}"), blobOf(`${library}\n${program}`)];
  const manifest = blobOf(
    JSON.stringify({ config, layers: [layer] }, ["config", "layers", "digest", "size"]),
  );
  return { digest: manifest.digest, blobs: [config, layer, manifest] };
}

/** The image of the API, if the managers store it. */
export const IMAGE = imageOf("the program");

/** The upload of {@link IMAGE} sends only what differs from this one. */
export const EARLIER_IMAGE = imageOf("an earlier program");

export function specOf(wish: Wish): StackSpec {
  const { database, flaw, password, stopMs } = wish;
  const env = [`VERSION=${wish.version}`];
  const image = wish.hasStoredImage ? storedImageName("api", IMAGE.digest) : "nginx";
  const file = { name: "password", uid: "0", gid: "0", mode: 0o444 };
  const keep = wish.hasPoints ? { [STANDBY_KEEP_LABEL]: "30d" } : {};
  const labels = wish.hasStandby ? { [STANDBY_EVERY_LABEL]: "5s", ...keep } : {};
  const db = serviceOf(
    database,
    {
      env: [`SIMULATED_STOP_MS=${stopMs}`],
      mounts: [volume("shop_data")],
      stopGracePeriodMs: 10_000,
    },
    { labels },
  );
  const migration = serviceOf("shop_job", {
    image,
    env: [...env, `SIMULATED_RUN_MS=${wish.migrationMs}`, ...(flaw === "migration" ? [FAILS] : [])],
  });
  const api = serviceOf(
    "shop_api",
    {
      image,
      env: flaw === "api" ? [...env, "SIMULATED_RUN_MS=100", FAILS] : env,
      mounts: wish.hasUploads ? [volume(SHARED_VOLUME)] : undefined,
    },
    {
      mode: { type: "replicated", replicas: 2 },
      update: { ...UPDATE, order: wish.order },
      labels: wish.hasRoute ? ROUTE : {},
    },
  );
  const backup = serviceOf(
    BACKUP,
    { mounts: [{ ...volume("shop_data"), readOnly: true }, volume("shop_backups")] },
    {
      mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
      update: undefined,
      labels: { [SCHEDULE_LABEL]: "@yearly" },
    },
  );
  const cache = serviceOf(
    CACHE,
    { image: "redis", env: [`PASSWORD=${password}`] },
    { mode: { type: "replicated", replicas: 2 }, update: { ...UPDATE, order: wish.order }, labels },
  );
  const seed = serviceOf(
    SEED,
    { env: [...env, "SIMULATED_RUN_MS=200", "SIMULATED_EXIT_CODE=0"] },
    { update: { ...UPDATE, order: wish.order }, labels: { "waggle.may-complete": "true" } },
  );
  const dependsOn = [
    { service: database, condition: "healthy", isRequired: true, restarts: false } as const,
  ];
  return {
    services: [
      { ...db, secrets: [{ name: "shop_password", file }], preStart: [] },
      { ...api, dependsOn, preStart: [migration] },
      ...(wish.hasCache ? [{ ...cache, preStart: [] }] : []),
      ...(wish.hasCluster ? MEMBERS.map((name) => memberOf(name, wish)) : []),
      ...(wish.hasBackup ? [{ ...backup, preStart: [] }] : []),
      ...(wish.hasWorker
        ? [
            {
              ...serviceOf("shop_worker", { env: [...env, "SIMULATED_START_MS=1000"] }),
              preStart: [],
            },
          ]
        : []),
      ...(wish.hasWorker ? [{ ...seed, dependsOn, preStart: [] }] : []),
    ],
    networks: [networkSpec("shop_default")],
    secrets: [{ name: "shop_password", labels: {}, data: btoa(password) }],
    configs: [],
  };
}

function memberOf(name: string, { password }: Wish): StackSpec["services"][number] {
  const env = [`PEERS=${MEMBERS.join()}`, `PASSWORD=${password}`, "SIMULATED_START_MS=1000"];
  return { ...serviceOf(name, { env, healthCheck: CHECK }), preStart: [] };
}

export const TOOLS = "shop_tools";

/** A service of a profile, which only one-off commands use. */
export function toolsSpec(): StackSpec {
  const file = { name: "key", uid: "0", gid: "0", mode: 0o444 };
  const own = { networks: [{ name: TOOLS, aliases: [] }], secrets: [{ name: TOOLS, file }] };
  return {
    services: [{ ...serviceOf(TOOLS, {}), ...own, preStart: [] }],
    networks: [networkSpec(TOOLS)],
    secrets: [{ name: TOOLS, labels: {}, data: btoa("the key of the tools.") }],
    configs: [],
  };
}

const CHECK = {
  test: ["CMD", "true"],
  intervalMs: 0,
  timeoutMs: 0,
  retries: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
};
const FAILS = "SIMULATED_EXIT_CODE=1";
const UPDATE = { ...DEFAULT_UPDATE_CONFIG, monitorMs: 500 };
const ROUTE = {
  "waggle.route.host": "shop.example.com",
  "waggle.route.port": "80",
  "waggle.route.tls": "false",
};

export function volume(source: string): Mount {
  return { type: "volume", source, target: `/${source}`, readOnly: false };
}

export function serviceOf(
  name: string,
  container: Partial<ContainerSpec>,
  { labels, ...rest }: Partial<StackService["spec"]> = {},
): StackService {
  const task = defaultTaskSpec({ image: "nginx", stopGracePeriodMs: 1_000, ...container });
  const condition = rest.mode?.type === "replicated-job" ? "on-failure" : "any";
  return {
    spec: defaultServiceSpec({
      name,
      labels: { [COMPOSE_LABEL]: "true", [PIN_VOLUMES_LABEL]: "true", ...labels },
      task: { ...task, restart: { ...task.restart, condition, delayMs: 1_000 } },
      update: UPDATE,
      ...rest,
    }),
    networks: [{ name: "shop_default", aliases: [] }],
    secrets: [],
    configs: [],
    dependsOn: [],
  };
}
