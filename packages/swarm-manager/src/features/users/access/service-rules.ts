import type {
  EndpointSpec,
  LogDriver,
  NetworkReference,
  NetworkSpec,
  PortConfig,
  ResourceAmounts,
  Route,
  Service,
  ServiceSpec,
  TaskSpec,
  View,
} from "@waggle/swarm-state";
import {
  artifactsOf,
  clusterOf,
  findArtifact,
  isWildcard,
  routesOf,
  secretsOfRoute,
  wildcardOf,
} from "@waggle/swarm-state/internal";
import { routedHosts } from "../../../rules/routes/sites.ts";
import { deploymentsOf } from "../../../rules/stack-members.ts";
import { containerRule, ownObject } from "./container-rules.ts";
import { any, each, fields, keys, never, oneOf, type Rule } from "./field-rules.ts";
import { ownerText, owns, ownsStack, type AccessScope } from "../../../rules/ownership.ts";

const FIRST_UNPRIVILEGED_PORT = 1_024;
const DEFAULT_DATA_PATH_PORT = 4_789;
const WIREGUARD_PORT = 4_788;

const LOG_OPTIONS = [
  "compress",
  "env",
  "labels",
  "max-buffer-size",
  "max-file",
  "max-size",
  "mode",
  "tag",
];

const resources = fields<ResourceAmounts>({
  nanoCpus: any,
  memoryBytes: any,
  pids: any,
  generic: each(never("a generic resource")),
});

export const taskRule: Rule<TaskSpec> = fields<TaskSpec>({
  container: containerRule,
  limits: resources,
  reservations: resources,
  restart: any,
  placement: any,
  // Other drivers make the Engine open addresses and files of the node.
  logDriver: fields<LogDriver>({
    name: oneOf("log driver", ["", "json-file", "local", "none"]),
    options: keys(oneOf("log option", LOG_OPTIONS)),
  }),
  forceUpdate: any,
  networks: each(
    fields<NetworkReference>({
      networkId: ownObject("network"),
      aliases: any,
      driverOptions: keys(oneOf("network option", [])),
    }),
  ),
});

const port = fields<PortConfig>({
  name: any,
  protocol: any,
  targetPort: any,
  publishMode: oneOf("port mode", ["ingress"]),
  address: never("a port on one address"),
  publishedPort: (number, { view }) => {
    if (number === 0) return undefined;
    if (number < FIRST_UNPRIVILEGED_PORT) {
      return `port ${number}, which is below ${FIRST_UNPRIVILEGED_PORT}`;
    }
    return isPortOfNodes(view, number) ? `port ${number}, which nodes use` : undefined;
  },
});

/**
 * Whether the nodes themselves listen on this port. A service could take such a port while its node
 * restarts, and get the tokens that browsers send.
 */
function isPortOfNodes(view: View, number: number): boolean {
  const dataPathPort = clusterOf(view)?.dataPathPort ?? DEFAULT_DATA_PATH_PORT;
  if (number === dataPathPort || number === WIREGUARD_PORT) return true;
  return [...view.list("node")].some(({ status, description }) => {
    const { address, userPorts, dashboardPort, routePorts } = description ?? {};
    const addresses = [status.address, address, userPorts?.api, userPorts?.dashboard];
    return (
      [dashboardPort, routePorts?.http, routePorts?.https].includes(number) ||
      addresses.some((each) => each?.endsWith(`:${number}`))
    );
  });
}

export const specRule: Rule<ServiceSpec> = fields<ServiceSpec>({
  // The guard checks the name and the stack's label. Routes are checked after they were read from
  // the labels.
  name: any,
  labels: any,
  task: taskRule,
  mode: any,
  update: any,
  rollback: any,
  endpoint: fields<EndpointSpec>({ mode: any, ports: each(port) }),
});

/** The rule for routes. Browsers trust all paths of a host alike, so stacks do not share one. */
const route: Rule<Route> = (value, scope) => {
  for (const host of overlappingHosts(scope.view, value.host)) {
    for (const { spec } of scope.view.listBy("service", "host", host)) {
      if (owns(scope.caller, spec)) continue;
      const overlap = host === value.host ? "" : `, which overlaps ${host}`;
      return `the host name ${value.host}${overlap} of ${ownerText(spec)}`;
    }
  }
  return each(ownObject("secret"))(
    secretsOfRoute(value).map(({ id }) => id),
    scope,
  );
};

/**
 * The names whose owners a route concerns. A new name takes requests from its wildcard, and a new
 * wildcard gets those of each name that is removed later. Names that have a route already stay with
 * their owners.
 */
function overlappingHosts(view: View, host: string): readonly string[] {
  if (view.countBy("service", "host", host) > 0) return [host];
  if (!isWildcard(host)) return [wildcardOf(host)];
  return [...routedHosts(view)].filter((other) => wildcardOf(other) === host);
}

/**
 * Whether a user has uploaded the image or bundle for one of these stacks, or the stack has it
 * already.
 */
export function mayUseArtifact({ view, caller }: AccessScope, digest: string): boolean {
  const stacks = findArtifact(view, digest)?.stacks ?? [];
  if (stacks.some((stack) => ownsStack(caller, stack))) return true;
  for (const { spec } of view.listBy("service", "artifact", digest)) {
    if (owns(caller, spec)) return true;
  }
  const revisions = new Set(
    Array.from(view.listBy("revision", "artifact", digest), ({ id }) => id),
  );
  return [...view.list("stack")]
    .filter(({ name }) => ownsStack(caller, name))
    .flatMap(deploymentsOf)
    .some(({ revisionId }) => revisions.has(revisionId));
}

const artifact: Rule<string> = (digest, scope) =>
  mayUseArtifact(scope, digest) ? undefined : `the image or bundle ${digest} without uploading it`;

export const serviceRule: Rule<Pick<Service, "spec" | "endpoint">> = (service, scope) =>
  specRule(service.spec, scope) ??
  each(route)(routesOf(service), scope) ??
  each(artifact)(artifactsOf(service.spec.task.container), scope);

export const networkRule: Rule<NetworkSpec> = fields<NetworkSpec>({
  name: any,
  labels: any,
  driver: ({ options }, scope) =>
    keys(oneOf("network option", ["encrypted", "com.docker.network.driver.mtu"]))(options, scope),
  internal: any,
  attachable: any,
  ingress: never("the option ingress"),
  encrypted: any,
  ipv6: any,
  // A user-chosen subnet could shadow a network that the nodes need to reach.
  ipv6Subnet: never("a subnet of its own"),
  addressing: never("a subnet of its own"),
});
