import { randomUUID } from "node:crypto";
import { RELAY_HOST } from "./machine.ts";

/** In the command line of each replica. It tells them from those of other campaigns. */
export const MARK = randomUUID();

/**
 * All services listen on it, and one publishes it. So a connection that goes astray gets an answer.
 */
export const TARGET_PORT = 8000;

/** The networks that exist during the whole campaign, with their options. */
export const NETWORKS = { plain: {}, encrypted: { encrypted: "" } };

/** A web server that answers with its secret, which is its name. */
export interface Service {
  readonly name: string;
  readonly image: "process" | "waggle-test:1";
  readonly replicas: number | "global";
  readonly networks: readonly string[];
  readonly port?: number | undefined;
  readonly order?: "start-first" | "stop-first";
  /**
   * It reaches this service through the relay, and runs only on the host without overlay networks.
   */
  readonly relaysTo?: string;
}

/** Names are asked from the tasks of the global ones. Users do not change these services. */
export const FIXED_SERVICES: readonly Service[] = [
  {
    name: "containers",
    image: "waggle-test:1",
    replicas: "global",
    networks: Object.keys(NETWORKS),
    port: TARGET_PORT - 1,
  },
  { name: "processes", image: "process", replicas: "global", networks: Object.keys(NETWORKS) },
  {
    name: "relayed",
    image: "process",
    replicas: "global",
    networks: ["plain"],
    relaysTo: "containers",
  },
  { name: "door", image: "process", replicas: 1, networks: [], port: TARGET_PORT },
];

export function specOf(service: Service, revision: number, secretId: string): object {
  const { name, networks, port, relaysTo, replicas } = service;
  const server = `exec /bin/busybox httpd -f -r ${MARK} -p "$PORT" -h /run/secrets`;
  const file = { Name: "index.html", UID: "0", GID: "0", Mode: 0o444 };
  // Tasks in overlay networks do not reach a task behind a relay.
  const constraint = `node.hostname${relaysTo === undefined ? "!=" : "=="}${RELAY_HOST}`;
  return {
    Name: name,
    Labels: { revision: String(revision) },
    Mode: replicas === "global" ? { Global: {} } : { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ContainerSpec: {
        Image: service.image,
        Command: ["/bin/busybox", "sh", "-c", server],
        Env: [
          `PORT=${TARGET_PORT}`,
          "REPLICA={{.Service.Name}} {{.Task.ID}} {{.Node.Hostname}}",
          ...(relaysTo === undefined
            ? []
            : [`${addressVariable(relaysTo)}=${relaysTo}:${TARGET_PORT}`]),
        ],
        Secrets: [{ SecretID: secretId, SecretName: name, File: file }],
        // As pid 1 of a container, the server ignores its stop signal.
        StopGracePeriod: 1e9,
      },
      Networks: networks.map((network) => ({ Target: network })),
      Placement: { Constraints: networks.length === 0 ? [] : [constraint] },
    },
    UpdateConfig: {
      Parallelism: 1,
      FailureAction: "continue",
      Order: service.order ?? "stop-first",
    },
    EndpointSpec: {
      Ports: port === undefined ? [] : [{ TargetPort: TARGET_PORT, PublishedPort: port }],
    },
  };
}

/** The variable in which a process gets the address of a service. */
export function addressVariable(service: string): string {
  return `${service.toUpperCase()}_ADDRESS`;
}
