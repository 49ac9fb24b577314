import { defaultServiceSpec, defaultTaskSpec } from "@waggle/swarm-state";
import type {
  ContainerSpec,
  Deployment,
  FileContent,
  NetworkSpec,
  Service,
  ServiceSpec,
  StackDependency,
  Task,
  TaskSpec,
  TaskStatus,
} from "@waggle/swarm-state";
import { toStackService } from "@waggle/swarm-state/internal";
import { vi } from "vitest";
import { createStackReconciler } from "../../../src/features/stacks/reconciler.ts";
import type { DeployRequest, RequestPage, StackSpec } from "../../../src/index.ts";
import { type RunningReconcilers, startReconcilers } from "../../../src/loop/reconcilers.ts";
import { StagedSwarm } from "../../explain/staged-swarm.ts";
import { description } from "../../support/samples.ts";

type Wanted = StackSpec["services"][number];

interface Parts extends Partial<Omit<Wanted, "spec">>, Partial<Omit<ServiceSpec, "task">> {
  readonly container?: Partial<ContainerSpec>;
  readonly task?: Partial<TaskSpec>;
}

/** Its version decides how its tasks behave; see {@link behave}. */
export function service(name: string, version = "1", parts: Parts = {}): Wanted {
  const { container, task, networks = [], secrets = [], configs = [], ...rest } = parts;
  const { dependsOn = [], preStart = [], ...settings } = rest;
  const plain = defaultTaskSpec({ image: "process", command: ["run", version], ...container });
  const spec = defaultServiceSpec({ name, task: { ...plain, ...task }, ...settings });
  return { ...toStackService(spec, String), networks, secrets, configs, dependsOn, preStart };
}

export const restart = (condition: TaskSpec["restart"]["condition"]) => ({
  restart: { condition, delayMs: 5_000, maxAttempts: 0, windowMs: 0 },
});

export function job(name: string, version = "1", parts: Parts = {}): Wanted {
  const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 } as const;
  return service(name, version, { mode, task: restart("none"), ...parts });
}

export function after(
  name: string,
  condition: StackDependency["condition"],
  more: Partial<StackDependency> = {},
): Pick<Wanted, "dependsOn"> {
  return { dependsOn: [{ service: name, condition, isRequired: true, restarts: false, ...more }] };
}

export const file = (name: string, text: string): FileContent => ({
  name,
  labels: {},
  data: btoa(text),
});

export const using = (name: string): Wanted["secrets"] => [
  { name, file: { name: "target", uid: "0", gid: "0", mode: 0o444 } },
];

export function network(name: string, more: Partial<NetworkSpec> = {}): NetworkSpec {
  const driver = { name: "overlay", options: {} } as const;
  return { name, labels: {}, driver, internal: false, attachable: false, ingress: false, ...more };
}

export function stack(services: readonly Wanted[], rest: Partial<StackSpec> = {}): StackSpec {
  return { services, networks: [], secrets: [], configs: [], ...rest };
}

export const replicas = (count: number) =>
  ({ mode: { type: "replicated", replicas: count } }) as const;

/** A database, a migration and a service, which are deployed in this order. */
export const shop = (version: string, migration = version): StackSpec =>
  stack([
    service("api", version, { ...after("db", "healthy"), preStart: [service("step", migration)] }),
    service("db"),
  ]);

export const ROLLED_BACK = ["1 deployed", "2 failed", "3 deployed as 1"];

export const FORCE = { force: true };

const FAILED = { state: "failed", error: "task: non-zero exit (1)" } as const;

/** A leader that deploys the stack `shop`. */
export class StagedStack {
  readonly swarm: StagedSwarm;
  /** All tasks that were ever created, as `NAME:VERSION`. */
  readonly created: string[] = [];
  /** Whether jobs of the version `long` complete. */
  endsLongJobs = false;
  /** What the tasks answer to the leader. */
  requestPage: RequestPage = () => Promise.resolve("down");
  readonly #flaky = new Map<string, string>();
  #reconciler: RunningReconcilers | undefined;
  #serial = 0;

  private constructor(swarm: StagedSwarm) {
    this.swarm = swarm;
    swarm.behaviour = (task) => this.#behave(task);
    swarm.store.subscribe(({ changes }) => {
      for (const { type, object } of changes) {
        if (type === "create" && object.kind === "task") {
          this.created.push(`${object.service.name}:${versionOf(object.spec)}`);
        }
      }
    });
    this.changeLeader();
  }

  static async start(options?: Parameters<typeof StagedSwarm.start>[1]): Promise<StagedStack> {
    const swarm = await StagedSwarm.start([], options);
    for (const name of ["a", "b", "c"]) {
      const { engine } = description(name);
      await swarm.join(name, { engine: { ...engine, features: ["process-files"] } });
    }
    return new StagedStack(swarm);
  }

  /** The new reconciler knows only the state. */
  changeLeader(): void {
    const { store, clock } = this.swarm;
    const newId = (): string => `made${String(++this.#serial).padStart(21, "0")}`;
    const logger = {
      warn: ({ error }: { readonly error?: unknown }) => {
        throw error;
      },
    };
    this.#reconciler?.stop();
    const requestPage: RequestPage = (...request) => this.requestPage(...request);
    const context = { store, clock, newId, logger, requestPage };
    this.#reconciler = startReconcilers([createStackReconciler(context)], context);
  }

  submit(spec?: StackSpec, more: Partial<DeployRequest> = {}): Promise<Deployment> {
    return this.swarm.api.deployStack({ name: "shop", spec, ...more });
  }

  /** Returns the history when the stack has come to rest. */
  async deploy(spec?: StackSpec, more: Partial<DeployRequest> = {}): Promise<string[]> {
    await this.submit(spec, more);
    return this.finish();
  }

  async finish(): Promise<string[]> {
    for (let round = 0; round < 100 && this.latest?.state === "deploying"; round++) {
      await this.pass(2_000);
    }
    await this.pass(500);
    return (await this.swarm.api.listDeployments("shop")).map(
      ({ number, state, rollbackTo }) =>
        `${number} ${state}${rollbackTo ? ` as ${rollbackTo}` : ""}`,
    );
  }

  pass(ms: number): Promise<void> {
    return this.swarm.pass(ms, Math.min(20, Math.ceil(ms / 500)));
  }

  get latest(): Deployment | undefined {
    return this.swarm.store.view().byName("stack", "shop")?.deployment;
  }

  async failure(): Promise<Deployment["failure"]> {
    return (await this.swarm.api.listDeployments("shop")).findLast((it) => it.failure)?.failure;
  }

  service(name: string): Service | undefined {
    return this.swarm.store.view().byName("service", name);
  }

  names(kind: "service" | "network" | "secret" | "config"): string[] {
    return [...this.swarm.store.view().list(kind)].map(({ spec }) => spec.name).sort();
  }

  /** As `NAME:VERSION`. */
  running(): string[] {
    return [...this.swarm.store.view().list("task")]
      .filter(({ status }) => status.state === "running")
      .map((task) => `${task.service.name}:${versionOf(task.spec)}`)
      .sort();
  }

  async statuses(): Promise<string[]> {
    const { services } = await this.swarm.api.getStack("shop");
    return services.map(({ name, state, message }) => `${name} ${state}: ${message}`);
  }

  async plan(spec?: StackSpec, more: Partial<DeployRequest> = {}): Promise<string[]> {
    const planned = this.swarm.api.planStack({ name: "shop", spec, ...more });
    const [{ changes, warnings }] = await Promise.all([planned, vi.dynamicImportSettled()]);
    const lines = changes.map(({ action, kind, name, details, restarts }) =>
      [`${action} ${kind} ${name}`, ...details, ...(restarts ? [`restarts ${restarts}`] : [])].join(
        "; ",
      ),
    );
    return [...lines, ...warnings];
  }

  /** The hazards of a plan, as `CODE: MESSAGE`. */
  async hazards(spec?: StackSpec, more: Partial<DeployRequest> = {}): Promise<string[]> {
    const planned = this.swarm.api.planStack({ name: "shop", spec, ...more });
    const [{ hazards }] = await Promise.all([planned, vi.dynamicImportSettled()]);
    return hazards.map(({ code, message }) => `${code}: ${message}`);
  }

  #behave(task: Task): Partial<TaskStatus> | undefined {
    const version = versionOf(task.spec);
    const hasRun = task.status.state === "running";
    if (version === "slow") return { state: "starting" };
    if (version === "long" && !this.endsLongJobs) return { state: "running" };
    if (version === "missing") return { state: "rejected", error: "no such image" };
    if (version === "flaky" && !this.#flaky.has(task.serviceId)) {
      this.#flaky.set(task.serviceId, task.id);
    }
    if (hasRun && (version === "crash" || this.#flaky.get(task.serviceId) === task.id)) {
      return FAILED;
    }
    if (hasRun && task.jobIteration !== undefined) return { state: "complete" };
    return hasRun ? undefined : { state: "running" };
  }
}

function versionOf({ container }: TaskSpec): string {
  return container.command[1] ?? "";
}
