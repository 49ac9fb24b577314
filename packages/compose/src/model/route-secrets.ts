import type { Service } from "./service.ts";

const KEYS = ["password", "certificate", "key"];

/** The keys of the top-level secrets that `x-routes` names. Its value is not checked yet. */
export function secretsInRoutes(service: Service): unknown[] {
  const routes = [service["x-routes"]].flat() as (Record<string, unknown> | null | undefined)[];
  return routes.flatMap((route) => KEYS.map((key) => route?.[key]));
}

/** The secrets that the labels of routes name, by their names in the swarm. */
export function secretsInLabels({ deploy }: Service): string[] {
  return Object.entries(deploy?.labels ?? {})
    .filter(
      ([name]) => name.startsWith("waggle.route.") && KEYS.includes(name.split(".").at(-1) ?? ""),
    )
    .map(([, value]) => value);
}
