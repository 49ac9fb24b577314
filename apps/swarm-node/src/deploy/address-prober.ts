import type { NodeJson, PortJson, RouteJson } from "@waggle/client";
import type { Environment } from "@waggle/client/internal";
import { isLoopback } from "@waggle/node/internal";
import { oneLine, renderLines } from "../io/output.ts";
import { REACH_RESPONSE_TIMEOUT_MS, REACH_NODES_MAX, REACH_PORTS_MAX } from "../limits.ts";
import { isFailure } from "../reach/probes.ts";
import {
  type ConnectivityProblem,
  type ProbeTarget,
  resolveProbeTarget,
  tryPort,
} from "../reach/nodes.ts";
import { visitPage } from "../reach/pages.ts";
import { routePortsOf, type RouteProbeResult, probeRoute } from "../reach/routes.ts";

/** The result of a request to an application. Empty if none was sent. */
export interface PageResult {
  /** Only if the request has failed. It overrides the result of an earlier probe. */
  readonly answers?: false;
  readonly status?: number;
  readonly problem?: string;
}

/**
 * Probes a stack's addresses from this machine, and collects connectivity problems. Addresses
 * beyond the probe limits count as not responding.
 */
export class AddressProber {
  readonly #env: Environment;
  readonly #mask: (text: string) => Promise<string>;
  readonly #targets = new Map<string, Promise<ProbeTarget>>();
  readonly #ports = new Set<number>();
  readonly #routeProbes = new Map<string, Promise<RouteProbeResult>>();
  readonly #obstacles: ConnectivityProblem[] = [];
  #pages = 0;

  /** @param mask - Masks secret values in the text of a page. */
  constructor(env: Environment, mask: (text: string) => Promise<string>) {
    this.#mask = mask;
    this.#env = env;
  }

  /** The probe targets for the first few nodes. */
  resolveTargets(nodes: readonly NodeJson[]): Promise<ProbeTarget[]> {
    return Promise.all(
      nodes
        .slice(0, REACH_NODES_MAX)
        .map((node) =>
          this.#targets.getOrInsertComputed(node.ID, () => resolveProbeTarget(node, this.#env)),
        ),
    );
  }

  /**
   * Probes a port, and resolves to the nodes that respond. UDP is skipped, because no request works
   * for every server.
   */
  async tryPort(targets: readonly ProbeTarget[], port: PortJson): Promise<ProbeTarget[]> {
    const { PublishedPort: number, Protocol: protocol = "tcp", HostIP: only } = port;
    // The loopback of a server is not that of this machine.
    if (!number || protocol !== "tcp" || (only !== undefined && isLoopback(only))) return [];
    if (this.#ports.add(number).size > REACH_PORTS_MAX) return [];
    const tried = await Promise.all(
      targets.map((target) => tryPort({ ...target, address: only ?? target.address }, number)),
    );
    const answering = targets.filter((_, at) => tried[at] === undefined);
    const obstacles = tried.filter((obstacle) => obstacle !== undefined);
    // If no node responds, the cause is probably the same for all, so report only one.
    this.#obstacles.push(...(answering.length === 0 ? obstacles.slice(0, 1) : obstacles));
    return answering;
  }

  /** Probes a route, and resolves to whether it responds. */
  async tryRoute(route: RouteJson, targets: readonly ProbeTarget[]): Promise<boolean> {
    if (!this.#routeProbes.has(route.Host) && this.#routeProbes.size < REACH_PORTS_MAX) {
      this.#routeProbes.set(route.Host, probeRoute(route, targets));
    }
    const visit = await this.#routeProbes.get(route.Host);
    this.#obstacles.push(...(visit?.obstacles ?? []));
    return visit?.answers === true;
  }

  /**
   * Requests a route's page; call it after `tryRoute`. If the host name does not lead to the swarm,
   * the request goes directly to a node.
   */
  async requestRoutePage(route: RouteJson, targets: readonly ProbeTarget[]): Promise<PageResult> {
    const visit = await this.#routeProbes.get(route.Host);
    // Skip password-protected routes and redirects: the relay would respond itself, without
    // reaching the application.
    if (visit === undefined || route.HasPassword || route.Redirect !== undefined) return {};
    const url = new URL(route.URL.replace("//*.", "//waggle-check."));
    if (visit.address !== undefined) {
      return this.#requestPage(visit.address, url, route.ServiceName);
    }
    const target = targets.find((each) => routePortsOf(each, route).length > 0);
    if (target === undefined || visit.obstacles.some(({ check }) => check === "outside-port")) {
      return {};
    }
    url.port = String(routePortsOf(target, route)[0]);
    return this.#requestPage(target.address, url, route.ServiceName);
  }

  /** Requests the page of a published port that has accepted a connection. */
  requestPortPage(url: URL, service: string): Promise<PageResult> {
    return this.#requestPage(url.hostname.replaceAll(/[[\]]/g, ""), url, service);
  }

  async #requestPage(address: string, url: URL, service: string): Promise<PageResult> {
    if (++this.#pages > 2 * REACH_PORTS_MAX) return {};
    const page = await visitPage(address, url);
    if (isFailure(page)) {
      const isSlow = page.step === "request" && page.code === "ETIMEDOUT";
      const problem = `no answer ${isSlow ? `within ${REACH_RESPONSE_TIMEOUT_MS / 1000} s` : `(${page.code})`}`;
      const condition = isSlow ? "is not just slow" : "should answer a GET request there";
      const fix = `if the application ${condition}, see \`swarm-node service logs --tail 50 ${service}\``;
      this.#obstacles.push({ check: "outside-port", message: `${url.href} gave ${problem}`, fix });
      return { answers: false, problem };
    }
    const { status, excerpt } = page;
    if (status < 500) return { status };
    return {
      status,
      problem: `server error ${status}${excerpt && `: ${await this.#mask(excerpt)}`}`,
    };
  }

  renderWarnings(): string {
    const lines = this.#obstacles.map(({ message, fix }) => `Warning: ${message}. Fix: ${fix}`);
    return renderLines(new Set(lines.sort().map(oneLine)));
  }
}
