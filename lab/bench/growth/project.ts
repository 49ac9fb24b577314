import { stringify } from "yaml";

/** The services of one application. Each depends on the one before it. */
const PARTS = ["database", "migrate", "api", "worker", "web"] as const;

export const SERVICES_PER_APPLICATION: number = PARTS.length;

/** Returns a name without digits, because numbered services count as members of a cluster. */
export function wordFor(number: number): string {
  return `x${String(number).replaceAll(/\d/g, (digit) => "abcdefghij"[Number(digit)]!)}`;
}

/**
 * Returns a Compose file of small applications, with reservations, routes, volumes, secrets and
 * dependencies. The variable `RELEASE` changes only the first `web` service.
 */
export function composeText(serviceCount: number, domain = "example.com"): string {
  const count = Math.ceil(serviceCount / SERVICES_PER_APPLICATION);
  const names = Array.from({ length: count }, (_, at) => wordFor(at));
  const byName = (entry: (name: string) => object): object =>
    Object.fromEntries(names.flatMap((name) => Object.entries(entry(name))));
  const model = {
    services: byName((name) => servicesOf(name, domain)),
    volumes: byName((name) => ({ [`${name}-data`]: {} })),
    secrets: byName((name) => ({ [`${name}-password`]: { environment: "PASSWORD" } })),
  };
  return stringify(model, { aliasDuplicateObjects: false });
}

function servicesOf(name: string, domain: string): object {
  const resources = { reservations: { memory: "1M", cpus: "0.002" } };
  const common = { image: "registry.example.com/app:1", deploy: { resources }, restart: "always" };
  const after = (part: (typeof PARTS)[number], condition = "service_started"): object => ({
    depends_on: { [`${name}-${part}`]: { condition } },
  });
  const secrets = [`${name}-password`];
  const services: Record<(typeof PARTS)[number], object> = {
    database: { ...common, secrets, volumes: [`${name}-data:/data`] },
    migrate: {
      ...{ ...common, ...after("database"), secrets, restart: "no" },
      environment: { SIMULATED_RUN_MS: "100" },
    },
    api: {
      ...{ ...common, ...after("migrate", "service_completed_successfully"), secrets },
      deploy: { resources, replicas: 2 },
    },
    worker: { ...common, ...after("api"), environment: { API: `http://${name}-api:3000` } },
    web: {
      ...{ ...common, ...after("api"), expose: [80], "x-routes": [`${name}.${domain}`] },
      environment: { RELEASE: name === wordFor(0) ? "${RELEASE:-0}" : "0" },
    },
  };
  return Object.fromEntries(PARTS.map((part) => [`${name}-${part}`, services[part]]));
}
