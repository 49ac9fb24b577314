import { stringify } from "yaml";

/** The services of one application. Each depends on one before it. */
const PARTS = ["database", "migrate", "api", "worker", "web"] as const;

export const SERVICES_PER_APPLICATION: number = PARTS.length;

/** With a digest and this policy, `deploy` asks neither a registry nor a Docker Engine. */
const IMAGE = { image: `registry.test/app@sha256:${"0".repeat(64)}`, pull_policy: "never" };

export interface ProjectShape {
  readonly name: string;
  readonly applications: number;
  /** Of each application. Default: 1. */
  readonly routes?: number;
  /** Whether the volumes have a standby copy, and fail over by themselves. */
  readonly failsOver?: boolean;
}

/** Returns a name without digits, because numbered services count as members of a cluster. */
export function wordFor(number: number): string {
  return `x${String(number).replaceAll(/\d/g, (digit) => "abcdefghij"[Number(digit)]!)}`;
}

/**
 * Returns a Compose file of small applications, with reservations, routes, volumes, secrets and
 * dependencies. The variable `RELEASE` changes only the service `xa-web`, and `HOST` only one of
 * its routes.
 */
export function composeText(shape: ProjectShape): string {
  const names = Array.from({ length: shape.applications }, (_, at) => wordFor(at));
  const byName = (entry: (name: string) => object): object =>
    Object.fromEntries(names.flatMap((name) => Object.entries(entry(name))));
  const volume = shape.failsOver ? { "x-standby": { every: "5m", failover: "auto" } } : {};
  const model = {
    name: shape.name,
    services: byName((name) => servicesOf(name, shape)),
    volumes: byName((name) => ({ [`${name}-data`]: volume })),
    secrets: byName((name) => ({ [`${name}-password`]: { environment: "PASSWORD" } })),
  };
  return stringify(model, { aliasDuplicateObjects: false });
}

function servicesOf(name: string, { name: stack, routes = 1 }: ProjectShape): object {
  const resources = { reservations: { memory: "4M", cpus: "0.01" } };
  const environment = { SIMULATED_STOP_MS: "100" };
  const common = { ...IMAGE, environment, deploy: { resources }, restart: "always" };
  const after = (part: (typeof PARTS)[number], condition = "service_started"): object => ({
    depends_on: { [`${name}-${part}`]: { condition } },
  });
  const secrets = [`${name}-password`];
  const isFirst = name === wordFor(0);
  const hosts = Array.from({ length: routes }, (_, at) => {
    const label = isFirst && at === 0 ? "${HOST:-www}" : `www${at}`;
    return `${label}.${name}.${stack}.test`;
  });
  const services: Record<(typeof PARTS)[number], object> = {
    database: { ...common, secrets, volumes: [`${name}-data:/data`] },
    migrate: {
      ...{ ...common, ...after("database"), secrets, restart: "no" },
      environment: { SIMULATED_RUN_MS: "100", SIMULATED_EXIT_CODE: "0" },
    },
    api: {
      ...{ ...common, ...after("migrate", "service_completed_successfully"), secrets },
      deploy: { resources, replicas: 2 },
    },
    worker: { ...common, ...after("api") },
    web: {
      ...{ ...common, ...after("api"), expose: [80], "x-routes": hosts },
      environment: { ...environment, RELEASE: isFirst ? "${RELEASE:-0}" : "0" },
    },
  };
  return Object.fromEntries(PARTS.map((part) => [`${name}-${part}`, services[part]]));
}
