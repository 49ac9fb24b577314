import { setTimeout as sleep } from "node:timers/promises";
import type { Client, RouteJson } from "@waggle/client";
import { renderRouteProblems } from "../cli/commands/route.ts";
import type { CliIo } from "../cli/context.ts";
import { isNotFound } from "../cli/objects.ts";
import { CERTIFICATE_POLL_MS, CERTIFICATE_WAIT_MS } from "../limits.ts";
import { repeatWhileDown } from "./repeat.ts";

/** Prints the addresses of a stack's routes, and their problems. Waits a short time for first certificates. */
export async function printRoutes(client: Client, stack: string, io: CliIo): Promise<void> {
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
  for (const { ServiceName: name, URL: url, Redirect: redirect } of routes)
    io.out(
      redirect === undefined ? `${name} answers at ${url}\n` : `${url} redirects to ${redirect}\n`,
    );
  io.err(renderRouteProblems(routes));
  for (const host of new Set(routes.filter(isAwaited).map(({ Host }) => Host)))
    io.err(`${host} still waits for its certificate. See \`swarm-node route ls\`.\n`);
}

function isAwaited({ Certificate: certificate }: RouteJson): boolean {
  return certificate?.IsAwaited === true;
}
