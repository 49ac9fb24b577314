import { EngineApiError } from "../errors.ts";

/**
 * The parameters of the routes that have a dry run. These are not part of Docker's API, and refuse other parameters: a
 * typing error must not carry out the request. All other routes ignore unknown parameters, as Docker does.
 */
const strictRoutes: Readonly<Record<string, readonly string[]>> = {
  "POST /swarm/recover": [],
  "POST /swarm/restore": ["listenAddr", "advertiseAddr", "availability", "withoutNodes", "dryRun"],
  "POST /services/rebalance": [],
};

const ofSwarm = /^\/(?:swarm|nodes|services|tasks|secrets|configs)(?:\/|$)/;

/** Whether the path belongs to the swarm. A Docker Engine would answer it for its own swarm mode. */
export function isSwarmPath(path: string): boolean {
  return ofSwarm.test(path);
}

/**
 * @param route - Method and pattern.
 * @throws EngineApiError 400 for an unknown parameter of a route that has a dry run.
 */
export function checkParameters(route: string, query: URLSearchParams): void {
  const known = strictRoutes[route];
  const unknown =
    known && [...query].find(([name, value]) => value !== "" && !known.includes(name));
  if (unknown === undefined) return;
  throw new EngineApiError(400, `${route} has no parameter ${unknown[0]}. Nothing changed`);
}
