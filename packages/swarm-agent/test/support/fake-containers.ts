import type { ServerResponse } from "node:http";
import type { ReceivedCall } from "./fake-engine.ts";
import { refuse, reply } from "./fake-engine.ts";

type Labels = Readonly<Record<string, string>>;

/** The part of the body of a creation that the fake understands. */
export interface CreateBody {
  readonly Image: string;
  readonly Labels: Labels;
  readonly HostConfig: {
    readonly NetworkMode: string;
    readonly PortBindings?: Readonly<Record<string, readonly { readonly HostPort: string }[]>>;
  } & Readonly<Record<string, unknown>>;
  readonly Healthcheck?: object;
  readonly [name: string]: unknown;
}

export interface FakeContainer {
  readonly id: string;
  name: string;
  readonly body: CreateBody;
  networks: string[];
  status: "created" | "running" | "paused" | "exited";
  pid: number;
  exitCode: number;
  error: string;
  oomKilled: boolean;
  health: { Status: string; FailingStreak?: number; Log: object[] } | undefined;
  finishedAt: string;
}

/** Containers without processes: tests say what becomes of them. */
export interface FakeContainers {
  readonly all: FakeContainer[];
  readonly networks: Map<string, unknown>;
  /** What the Engine remembers. It forgets them in a restart. */
  readonly events: {
    readonly time: number;
    readonly Action: string;
    readonly Actor: { readonly ID: string };
  }[];
  answer(call: ReceivedCall, response: ServerResponse): void;
  /** What `stop` does: by default the container ends with 143. */
  onStop: (container: FakeContainer) => void;
  /** The container ends by itself. */
  exit(container: FakeContainer, exitCode: number): void;
  setHealth(container: FakeContainer, status: string, output?: string): void;
  tell(container: FakeContainer, action: string, attributes?: Labels): void;
}

export function createFakeContainers(): FakeContainers {
  return new Containers();
}

class Containers implements FakeContainers {
  readonly all: FakeContainer[] = [];
  readonly networks = new Map<string, unknown>();
  readonly events: FakeContainers["events"] = [];
  readonly #listeners = new Set<ServerResponse>();
  #created = 0;

  onStop: FakeContainers["onStop"] = (container) => {
    this.tell(container, "kill", { signal: "15" });
    this.exit(container, 143);
  };

  answer(call: ReceivedCall, response: ServerResponse): void {
    const [method, path = ""] = call.name.split(" ");
    const [, kind, name = "", action = ""] = path.split("/");
    if (path === "/events") this.#stream(call, response);
    else if (path === "/networks") reply(response, 200, this.#listNetworks(call));
    else if (kind === "networks") this.#answerNetwork(call, name, response);
    else if (kind === "images") refuse(response, 404, `No such image: ${path}`);
    else if (path === "/containers/json") reply(response, 200, this.#list(call));
    else if (path === "/containers/create") this.#create(call, response);
    else {
      const container = this.all.find((each) => each.name === name || each.id === name);
      if (container === undefined) refuse(response, 404, `No such container: ${name}`);
      else if (method === "DELETE") this.#remove(container, response);
      else if (action === "json") reply(response, 200, describe(container));
      else if (action === "rename") {
        container.name = call.query.get("name")!;
        reply(response, 204);
      } else this.#change(container, action, response);
    }
  }

  exit(container: FakeContainer, exitCode: number): void {
    container.status = "exited";
    container.exitCode = exitCode;
    container.finishedAt = new Date().toISOString();
    this.tell(container, "die", { exitCode: String(exitCode) });
  }

  setHealth(container: FakeContainer, status: string, output = ""): void {
    const FailingStreak = status === "unhealthy" ? 3 : 0;
    container.health = { Status: status, FailingStreak, Log: [{ Output: output }] };
    this.tell(container, `health_status: ${status}`);
  }

  tell(container: FakeContainer, action: string, attributes: Labels = {}): void {
    const Attributes = { ...container.body.Labels, ...attributes };
    const event = { Type: "container", Action: action, Actor: { ID: container.id, Attributes } };
    this.events.push({ ...event, time: Date.now() / 1_000 });
    for (const listener of this.#listeners) listener.write(`${JSON.stringify(event)}\n`);
  }

  #stream({ query }: ReceivedCall, response: ServerResponse): void {
    response.writeHead(200);
    if (query.has("until")) {
      const wanted = JSON.parse(query.get("filters")!) as Record<"container" | "event", string[]>;
      const past = this.events
        .filter(({ time }) => time <= Number(query.get("until")))
        .filter(
          ({ Action, Actor }) =>
            wanted.event.includes(Action) && wanted.container.includes(Actor.ID),
        );
      response.end(past.map((event) => `${JSON.stringify(event)}\n`).join(""));
      return;
    }
    response.flushHeaders();
    if (query.get("filters")?.includes('"daemon"') === true) return;
    this.#listeners.add(response);
    response.on("close", () => this.#listeners.delete(response));
  }

  #list({ query }: ReceivedCall): object[] {
    type Filters = Readonly<Record<"label" | "network", readonly string[] | undefined>>;
    const { label = [], network = [] } = JSON.parse(query.get("filters") ?? "{}") as Filters;
    return this.all
      .filter(({ body }) => label.every((each) => hasLabel(body.Labels, each)))
      .filter(({ networks }) => network.every((each) => networks.includes(each)))
      .map((container) => ({
        Id: container.id,
        Names: [`/${container.name}`],
        Mounts: ((container.body.HostConfig["Mounts"] ?? []) as Record<string, unknown>[]).map(
          ({ Type, Source, ReadOnly }) => ({
            Type,
            ...(Type === "volume" ? { Name: Source, Source: "/volumes" } : { Source }),
            RW: ReadOnly !== true,
          }),
        ),
        Labels: container.body.Labels,
        State: container.status,
        Status: container.health === undefined ? "Up" : `Up (${container.health.Status})`,
        NetworkSettings: { Networks: Object.fromEntries(container.networks.map((n) => [n, {}])) },
      }));
  }

  #create({ query, body }: ReceivedCall, response: ServerResponse): void {
    const name = query.get("name")!;
    if (this.all.some((each) => each.name === name)) {
      refuse(response, 409, `Conflict. The container name "/${name}" is already in use`);
      return;
    }
    const created = body as CreateBody;
    const id = `${(this.#created += 1)}`.padStart(64, "c");
    const networks = [created.HostConfig.NetworkMode];
    const rest = { pid: 4242, exitCode: 0, error: "", oomKilled: false, health: undefined };
    const finishedAt = "0001-01-01T00:00:00Z";
    this.all.push({ id, name, body: created, networks, status: "created", finishedAt, ...rest });
    reply(response, 201, { Id: id, Warnings: [] });
  }

  #change(container: FakeContainer, action: string, response: ServerResponse): void {
    if (action === "start") {
      const lost = container.networks.find(
        (each) => each.startsWith("waggle-") && !this.networks.has(each),
      );
      if (lost !== undefined) {
        refuse(response, 404, `network ${lost} not found`);
        return;
      }
      if (container.body.Healthcheck !== undefined) {
        container.health = { Status: "starting", Log: [] };
      }
      container.status = "running";
      this.tell(container, "start");
    } else if (container.status !== "running") {
      if (action === "kill") refuse(response, 409, `Container ${container.id} is not running`);
      else reply(response, 304);
      return;
    } else if (action === "stop") this.onStop(container);
    else this.exit(container, 137);
    reply(response, 204);
  }

  #remove(container: FakeContainer, response: ServerResponse): void {
    this.all.splice(this.all.indexOf(container), 1);
    this.tell(container, "destroy");
    reply(response, 204);
  }

  #listNetworks({ query }: ReceivedCall): object[] {
    const { label } = JSON.parse(query.get("filters")!) as { label: readonly string[] };
    const all = [...this.networks.values()] as { Labels: Labels }[];
    return all.filter(({ Labels }) => label.every((each) => hasLabel(Labels, each)));
  }

  #answerNetwork(call: ReceivedCall, name: string, response: ServerResponse): void {
    if (name === "create") {
      const body = call.body as { readonly Name: string };
      this.networks.set(body.Name, body);
      reply(response, 201, { Id: body.Name });
    } else if (!this.networks.has(name)) refuse(response, 404, `network ${name} not found`);
    else if (call.name.startsWith("DELETE")) {
      if (
        this.all.some(({ status, networks }) => status === "running" && networks.includes(name))
      ) {
        refuse(response, 403, `network ${name} has active endpoints`);
        return;
      }
      this.networks.delete(name);
      reply(response, 204);
    } else if (call.name.endsWith("/connect")) {
      const { Container } = call.body as { readonly Container: string };
      this.all.find(({ id }) => id === Container)!.networks.push(name);
      reply(response, 200);
    } else reply(response, 200, this.networks.get(name));
  }
}

function hasLabel(labels: Labels, wanted: string): boolean {
  const at = wanted.indexOf("=");
  return labels[wanted.slice(0, at)] === wanted.slice(at + 1);
}

function describe(container: FakeContainer): object {
  const { body, status, health } = container;
  const isRunning = status === "running" || status === "paused";
  const ports = Object.entries(body.HostConfig.PortBindings ?? {}).map(
    ([port, bindings]): [string, object[]] => [
      port,
      bindings.map(({ HostPort }, index) => ({ HostPort: HostPort || String(49_153 + index) })),
    ],
  );
  return {
    Id: container.id,
    State: {
      Status: status,
      Running: isRunning,
      Pid: isRunning ? container.pid : 0,
      ExitCode: container.exitCode,
      Error: container.error,
      OOMKilled: container.oomKilled,
      FinishedAt: container.finishedAt,
      ...(health === undefined ? {} : { Health: health }),
    },
    Config: { Labels: body.Labels, Tty: body["Tty"] },
    HostConfig: body.HostConfig,
    NetworkSettings: {
      Networks: Object.fromEntries(container.networks.map((name) => [name, {}])),
      Ports: isRunning ? Object.fromEntries(ports) : {},
    },
  };
}
