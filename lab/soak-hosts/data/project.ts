// The Compose project of the campaign: a database, its migration, a set-up service, a web server
// with a route, and a scheduled job.
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { MARK } from "../services.ts";

export const STACK = "shop";
export const DATABASE = `${STACK}_db`;
export const VOLUME = `${STACK}_data`;
export const ROUTE = "shop.test";
export const DATABASE_PORT = 5432;

/**
 * How the command lines of the database and of a migration begin. They tell them from those of
 * other campaigns.
 */
export const DATABASE_COMMAND = ["postgres", "-c", `cluster_name=${MARK}`];
export const MIGRATION_COMMAND = ["sh", "-ec", `: ${MARK}; sleep 3; psql -h db -c "$SQL"`];

export const CREATE_TABLE = "create table if not exists orders (id int primary key)";

/**
 * Why a deployment is meant to fail:
 * - `database`: the database ends at once, so the migration is not yet due.
 * - `migration`: the migration fails.
 * - `placement`: no node has the label that the migration needs. One gets it after the rollback.
 * - `web`: the web server ends at once, while the migration runs.
 */
export const FLAWS = ["database", "migration", "placement", "web"] as const;

export interface Version {
  /**
   * Each deployment has its own. The web server answers with it, and the migration has it in
   * `DEPLOYMENT`.
   */
  readonly number: number;
  readonly flaw: (typeof FLAWS)[number] | undefined;
  /** Whether the database goes on writing for the whole of its grace period. */
  readonly stopsSlowly: boolean;
  /** The hosts that run no task of the stack. */
  readonly avoids: readonly string[];
}

export async function writeProject(folder: string, version: Version): Promise<void> {
  await mkdir(join(folder, "web"), { recursive: true });
  await writeFile(join(folder, "web/index.html"), String(version.number));
  // With it, the layer is large enough that an upload copies from the earlier one.
  await writeFile(
    join(folder, "web/library"),
    Array.from({ length: 50_000 }, (_, at) => at).join(),
  );
  await writeFile(join(folder, "web/Dockerfile"), "FROM waggle-test:1\nCOPY . /www/\n");
  // JSON is YAML. In Compose, a dollar sign is written twice.
  const text = JSON.stringify(projectOf(version), undefined, 2).replaceAll("$", () => "$$");
  await writeFile(join(folder, "compose.yaml"), text);
}

function projectOf({ number, flaw, stopsSlowly, avoids }: Version): object {
  const placed = (...more: string[]) => ({
    placement: { constraints: [...avoids.map((name) => `node.hostname!=${name}`), ...more] },
  });
  const db = {
    image: "waggle-postgres:1",
    command: [...DATABASE_COMMAND, ...(flaw === "database" ? ["--no-such-option"] : [])],
    environment: { NODE: "{{.Node.Hostname}}" },
    volumes: ["data:/var/lib/postgresql/data"],
    ports: [`${DATABASE_PORT}:${DATABASE_PORT}`],
    // For SIGHUP, PostgreSQL only reads its settings again.
    stop_signal: stopsSlowly ? "SIGHUP" : "SIGINT",
    stop_grace_period: "8s",
    healthcheck: { test: ["CMD", "pg_isready"], interval: "3s", retries: 20, start_period: "2m" },
    deploy: placed(),
  };
  const migrate = {
    image: "waggle-postgres:1",
    command: MIGRATION_COMMAND,
    environment: {
      DEPLOYMENT: String(number),
      TASK: "{{.Task.ID}}",
      SQL: flaw === "migration" ? "no such command" : CREATE_TABLE,
    },
    // Without it, the `VOLUME` of the image would be data of the job.
    tmpfs: ["/var/lib/postgresql/data"],
    depends_on: { db: { condition: "service_healthy" } },
    deploy: {
      mode: "replicated-job",
      ...(flaw === "placement" ? placed(`node.labels.deployment==${number}`) : placed()),
    },
  };
  const web = {
    build: "web",
    command: flaw === "web" ? ["false"] : ["httpd", "-f", "-p", "8080", "-h", "/www"],
    stop_grace_period: "1s",
    depends_on: {
      migrate: { condition: flaw === "web" ? "service_started" : "service_completed_successfully" },
    },
    "x-routes": { host: ROUTE, port: 8080 },
    deploy: placed(),
  };
  const report = {
    image: "waggle-test:1",
    command: ["test", "-s", "/data/PG_VERSION"],
    volumes: ["data:/data:ro"],
    depends_on: { db: { condition: "service_healthy" } },
    "x-schedule": { cron: "* * * * *", timeout: "1m" },
    deploy: placed(),
  };
  const seed = { image: "waggle-test:1", command: ["echo", String(number)], deploy: placed() };
  return { name: STACK, services: { db, migrate, seed, web, report }, volumes: { data: {} } };
}
