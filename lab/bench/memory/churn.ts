import type { Client, ServiceSpecJson } from "@waggle/client";

export const SITE = "web.test";
export const PORT = 8080;
const ROUND_TIMEOUT_MS = 300_000;
const SERVER = "echo started; exec busybox httpd -f -p $PORT -h /etc";

/** What differs between real and simulated nodes. */
export interface Users {
  /** Changes of a label in each round. */
  readonly labelChanges: number;
  untilRunning(service: string): Promise<unknown>;
  use(service: string): Promise<void>;
}

/** Work that repeats, and leaves the swarm as it found it. Each round uses new names. */
export class Churn {
  readonly #api: Client;
  readonly #users: Users;

  constructor(api: Client, users: Users) {
    this.#api = api;
    this.#users = users;
  }

  /**
   * Creates the services that stay: a site with a route and a published port, and one whose task
   * crashes.
   */
  async start(crashing: ServiceSpecJson): Promise<void> {
    const { networks, services } = this.#api;
    await networks.create({ Name: "back", Driver: "overlay" });
    await services.create({
      ...specOf("web", SERVER, { Healthcheck: { Test: ["CMD", "true"], Interval: 2e9 } }),
      Labels: routeLabels(SITE),
      Mode: { Global: {} },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: PORT }] },
    });
    await services.create(crashing);
    await this.#users.untilRunning("web");
  }

  /** The whole life of a service with a secret and a route, while a client follows the events. */
  async round(number: number): Promise<void> {
    const name = `round-${number}`;
    const events = this.#untilRemoved(name);
    events.catch(() => undefined);
    try {
      await this.#createAndUse(name);
    } finally {
      await this.#api.services.remove(name);
      await this.#api.secrets.remove(name);
    }
    await events;
  }

  async #createAndUse(name: string): Promise<void> {
    const { secrets, services } = this.#api;
    const secret = await secrets.create({ Name: name, Data: btoa(name) });
    const file = { Name: "key", UID: "0", GID: "0", Mode: 0o400 };
    const Secrets = [{ SecretID: secret.ID, SecretName: name, File: file }];
    await services.create({
      ...specOf(name, SERVER, { Secrets }),
      Labels: { ...routeLabels(`${name}.test`), "waggle.route.tls": "false" },
    });
    await this.#users.untilRunning(name);
    await services.update(name, (spec) => ({
      ...spec,
      TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 },
    }));
    await this.#users.untilRunning(name);
    await services.scale(name, 3);
    await this.#users.untilRunning(name);
    await this.#users.use(name);
    for (let change = 0; change < this.#users.labelChanges; change++) {
      const label = { change: `${name}.${change}` };
      await services.update("web", (spec) => ({ ...spec, Labels: { ...spec.Labels, ...label } }));
    }
  }

  async #untilRemoved(name: string): Promise<void> {
    const signal = AbortSignal.timeout(ROUND_TIMEOUT_MS);
    for await (const { Action, Actor } of this.#api.events({ signal })) {
      if (Action === "remove" && Actor.Attributes?.["name"] === name) return;
    }
  }
}

function routeLabels(host: string): Record<string, string> {
  return { "waggle.route.host": host, "waggle.route.port": "80" };
}

export function specOf(name: string, script: string, container: object = {}): ServiceSpecJson {
  return {
    Name: name,
    TaskTemplate: {
      ContainerSpec: {
        Image: "process",
        Args: ["sh", "-c", script],
        Env: ["PORT=80"],
        ...container,
      },
      RestartPolicy: { Delay: 1e9 },
      Networks: [{ Target: "back" }],
    },
    UpdateConfig: { Monitor: 1e8 },
  };
}
