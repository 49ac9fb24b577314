import type { RouteJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { repeatWhileDown } from "@waggle/deploy/internal";
import { renderRouteProblems } from "../io/describe.ts";
import {
  type Addresses,
  type AddressReport,
  type AddressResult,
  NO_TASK,
  type StackIo,
  verbOf,
} from "./addresses.ts";
import type { AddressProber } from "./address-prober.ts";

/** How long `deploy` waits for the first certificates of routes. */
const CERTIFICATE_WAIT_MS = 30_000;
/** How long `deploy` waits for nodes to open a port for routes that a task has just given up. */
const ROUTE_PORT_WAIT_MS = 5_000;

/**
 * Prints the addresses of a stack's routes, and their problems. Waits a short time for their
 * ports and first certificates.
 */
export async function printRoutes(
  io: StackIo,
  stack: string,
  { idle, nodes }: Addresses,
  prober: AddressProber,
): Promise<AddressReport> {
  const read = async (): Promise<RouteJson[]> =>
    (await repeatWhileDown(io, () => io.client.routes.list())).filter(
      ({ Stack }) => Stack === stack,
    );
  let routes = await read();
  if (routes.length === 0) return { addresses: [], silent: [] };
  const waitWhile = async (
    isPending: (route: RouteJson) => boolean,
    timeoutMs: number,
  ): Promise<void> => {
    if (!routes.some(isPending)) return;
    await waitFor({ timeoutMs }, async () => {
      if (!io.signal.aborted) routes = await read();
      return io.signal.aborted || !routes.some(isPending) || undefined;
    });
  };
  await waitWhile(({ IsClosed }) => IsClosed === true, ROUTE_PORT_WAIT_MS);
  if (routes.some(isAwaited)) io.out("Waiting for certificates.\n");
  await waitWhile(isAwaited, CERTIFICATE_WAIT_MS);
  const probeTargets = await prober.resolveTargets(nodes);
  const visits = await Promise.all(
    routes.map(async (route) => {
      const isOpen = route.IsClosed !== true;
      const answers = isOpen && (await prober.tryRoute(route, probeTargets));
      const page =
        isOpen && !idle.has(route.ServiceID)
          ? await prober.requestRoutePage(route, probeTargets)
          : {};
      return { route, answers, ...page };
    }),
  );
  const silent: string[] = [];
  const addresses: AddressResult[] = [];
  for (const { route, answers, status, problem } of visits) {
    const { ServiceName: name, URL: url, Redirect: redirect, IsClosed: isClosed = false } = route;
    const idleState = idle.get(route.ServiceID);
    if (isClosed) io.out(`${url} is not open on all nodes\n`);
    else if (redirect !== undefined) io.out(`${url} redirects to ${redirect}\n`);
    else if (idleState === undefined) io.out(`${name} ${verbOf({ answers, status })} at ${url}\n`);
    else io.out(`${name} has no task that runs, so ${url} does not answer\n`);
    const isDown = redirect === undefined && idleState?.isIntended === false;
    if (isClosed || isDown) silent.push(url);
    addresses.push({
      service: name,
      url,
      answers: answers && (redirect !== undefined || idleState === undefined),
      status,
      problem: isDown ? NO_TASK : (problem ?? route.Problems[0] ?? route.Certificate?.Problem),
    });
  }
  io.err(renderRouteProblems(routes));
  for (const host of new Set(routes.filter(isAwaited).map(({ Host }) => Host))) {
    io.err(`${host} still waits for its certificate. See \`swarm-node route ls\`.\n`);
  }
  return { addresses, silent };
}

function isAwaited({ Certificate: certificate, IsClosed: isClosed }: RouteJson): boolean {
  return isClosed !== true && certificate?.IsAwaited === true;
}
