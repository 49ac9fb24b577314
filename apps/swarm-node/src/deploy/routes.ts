import { setTimeout as sleep } from "node:timers/promises";
import type { Client, RouteJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo } from "../io/cli-io.ts";
import { renderRouteProblems } from "../io/describe.ts";
import { CERTIFICATE_POLL_MS, CERTIFICATE_WAIT_MS } from "../limits.ts";
import type { Addresses } from "./addresses.ts";
import { repeatWhileDown } from "../../../../packages/deploy/src/deployment.ts";

/**
 * Prints the addresses of a stack's routes, and their problems. Waits a short time for first certificates. Resolves to
 * the addresses that should answer, but do not.
 */
export async function printRoutes(
  client: Client,
  stack: string,
  idle: Addresses["idle"],
  io: CliIo,
): Promise<string[]> {
  const read = async (): Promise<RouteJson[]> =>
    (await repeatWhileDown(() => client.routes.list(), io)).filter(({ Stack }) => Stack === stack);
  let routes = await read().catch((error: unknown) => {
    // Managers of earlier releases have no routes.
    if (isNotFound(error)) return [];
    throw error;
  });
  if (routes.some(isAwaited)) io.out("Waiting for certificates.\n");
  const endMs = performance.now() + CERTIFICATE_WAIT_MS;
  while (routes.some(isAwaited) && performance.now() < endMs && !io.signal.aborted) {
    await sleep(CERTIFICATE_POLL_MS);
    routes = await read();
  }
  const silent: string[] = [];
  for (const route of routes) {
    const { ServiceName: name, URL: url, Redirect: redirect, IsClosed: isClosed = false } = route;
    const pause = idle.get(route.ServiceID);
    if (isClosed) io.out(`${url} is not open on all nodes\n`);
    else if (redirect !== undefined) io.out(`${url} redirects to ${redirect}\n`);
    else if (pause === undefined) io.out(`${name} answers at ${url}\n`);
    else io.out(`${name} has no task that runs, so ${url} does not answer\n`);
    if (isClosed || (redirect === undefined && pause?.isIntended === false)) silent.push(url);
  }
  io.err(renderRouteProblems(routes));
  for (const host of new Set(routes.filter(isAwaited).map(({ Host }) => Host)))
    io.err(`${host} still waits for its certificate. See \`swarm-node route ls\`.\n`);
  return silent;
}

function isAwaited({ Certificate: certificate, IsClosed: isClosed }: RouteJson): boolean {
  return isClosed !== true && certificate?.IsAwaited === true;
}
