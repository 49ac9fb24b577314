import { Readable } from "node:stream";
import type { Client, ServiceSpecJson } from "@waggle/client";
import type { Host } from "@waggle/test-hosts";

const SITE = "web.test";
const PORT = 8080;
/** Enough for several snapshots of the Raft log in an hour. */
const LABEL_CHANGES = 120;
const WAIT = { stableMs: 0, timeoutMs: 60_000 };
const SERVER = "echo started; exec busybox httpd -f -p $PORT -h /etc";

/** Work that repeats, and leaves the swarm as it found it. Each round uses new names. */
export class Churn {
  readonly #api: Client;
  readonly #visitor: Host;
  readonly #addresses: readonly string[];

  /** @param visitor - Sends requests to the nodes at `addresses`. */
  constructor(api: Client, visitor: Host, addresses: readonly string[]) {
    this.#api = api;
    this.#visitor = visitor;
    this.#addresses = addresses;
  }

  /** Creates the services that stay: a site with a route and a published port, and a task that crashes all the time. */
  async start(): Promise<void> {
    const { networks, services } = this.#api;
    await networks.create({ Name: "back", Driver: "overlay" });
    await services.create({
      ...specOf("web", SERVER, { Healthcheck: { Test: ["CMD", "true"], Interval: 2e9 } }),
      Labels: routeLabels(SITE),
      Mode: { Global: {} },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: PORT }] },
    });
    await services.create(specOf("crashing", "echo started; sleep 0.2; exit 1"));
    await services.wait("web", WAIT);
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
    await services.wait(name, WAIT);
    await services.update(name, (spec) => ({
      ...spec,
      TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 },
    }));
    await services.wait(name, WAIT);
    await services.scale(name, 3);
    for (const task of await services.wait(name, WAIT)) await this.#exec(task.ID);
    await Readable.from(services.logs(name)).toArray();
    await Readable.from(services.logs("crashing")).toArray();
    for (let change = 0; change < LABEL_CHANGES; change++) {
      const label = { change: `${name}.${change}` };
      await services.update(name, (spec) => ({ ...spec, Labels: { ...spec.Labels, ...label } }));
    }
    await this.#visit();
  }

  async #untilRemoved(name: string): Promise<void> {
    const signal = AbortSignal.timeout(5 * WAIT.timeoutMs);
    for await (const { Action, Actor } of this.#api.events({ signal }))
      if (Action === "remove" && Actor.Attributes?.["name"] === name) return;
  }

  async #exec(taskId: string): Promise<void> {
    const command = await this.#api.exec(taskId, { Cmd: ["cat", "/etc/passwd"] });
    await Readable.from(command.output).toArray();
    if ((await command.exitCode()) !== 0) throw new Error(`a command in task ${taskId} failed`);
  }

  /** On each node: 5 TLS connections with 20 requests each, and 20 connections to the published port. */
  async #visit(): Promise<void> {
    const curl = ["curl", "--silent", "--show-error", "--fail", "--insecure"];
    for (const address of this.#addresses) {
      const route = ["--resolve", `${SITE}:443:${address}`, `https://${SITE}/passwd?[1-20]`];
      for (let count = 0; count < 5; count++) await this.#visitor.run([...curl, ...route]);
      await this.#visitor.run([...curl, `http://${address}:${PORT}/passwd?[1-20]`]);
    }
  }
}

function routeLabels(host: string): Record<string, string> {
  return { "waggle.route.host": host, "waggle.route.port": "80" };
}

function specOf(name: string, script: string, container: object = {}): ServiceSpecJson {
  return {
    Name: name,
    TaskTemplate: {
      ContainerSpec: {
        Image: "process",
        Args: ["sh", "-c", script],
        Env: ["PORT=80"],
        ...container,
      },
      RestartPolicy: { Delay: 1e8 },
      Networks: [{ Target: "back" }],
    },
    UpdateConfig: { Monitor: 1e8 },
  };
}
