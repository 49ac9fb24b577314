import type { Random } from "@waggle/simkit";
import type { FullControlApi, StackSpec } from "@waggle/swarm-manager";
import {
  DEFAULT_UPDATE_CONFIG,
  defaultServiceSpec,
  defaultTaskSpec,
  STACK_LABEL,
  type StackService,
  type View,
} from "@waggle/swarm-state";
import { networkSpec } from "./service-specs.ts";

const name = "shop";
const TIMEOUT_MS = 30_000;

interface Wish {
  readonly version: number;
  readonly password: string;
  readonly hasWorker: boolean;
  readonly order: "stop-first" | "start-first";
}

/** A user with one stack. */
export class Deployer {
  readonly #random: Random;
  readonly #count: (what: string) => void;
  #wish: Wish | undefined;

  constructor(random: Random, count: (what: string) => void) {
    this.#random = random;
    this.#count = count;
  }

  async act(control: FullControlApi): Promise<void> {
    const random = this.#random;
    const before = this.#wish;
    if (before !== undefined && random.chance(0.3)) {
      const isRemoval = random.chance(0.25);
      this.#count(isRemoval ? "remove a stack" : "roll back a stack");
      await (isRemoval ? control.removeStack({ name }) : control.deployStack({ name }));
      return;
    }
    const version = (before?.version ?? 0) + 1;
    this.#wish = {
      version,
      password: before && random.chance(0.5) ? before.password : `the password ${version}.`,
      hasWorker: random.chance(0.5),
      order: random.pick(["stop-first", "start-first"]),
    };
    this.#count("deploy a stack");
    await control.deployStack({ name, spec: specOf(this.#wish), timeoutMs: TIMEOUT_MS });
  }

  /** Lets a deployment end, and then deploys the last spec again. Returns whether that was not necessary. */
  async repair(control: FullControlApi): Promise<boolean> {
    if (this.#wish === undefined) return true;
    const [stack] = await control.listStacks();
    if (stack?.deployment.state === "deploying") return false;
    if (stack?.deployment.rollbackTo !== undefined) this.#count("rolled back");
    const spec = specOf(this.#wish);
    return (await control.deployStack({ name, spec, timeoutMs: TIMEOUT_MS })).state === "deployed";
  }

  /** How the services differ from the last spec. */
  findDifference(view: View): string | undefined {
    if (this.#wish === undefined) return undefined;
    const { version, password, hasWorker } = this.#wish;
    const found = [...view.listBy("service", "label", STACK_LABEL)].map(({ spec }) => {
      const { env, secrets = [] } = spec.task.container;
      const contents = secrets.map(({ id }) => atob(view.get("secret", id)?.spec.data ?? ""));
      return [spec.name, ...env, ...contents].join(" ");
    });
    const wanted = [
      `shop_api VERSION=${version}`,
      "shop_api-pre-start-1",
      `shop_db ${password}`,
      ...(hasWorker ? [`shop_worker VERSION=${version}`] : []),
    ];
    const [is, should] = [found.sort().join(), wanted.join()];
    return is === should ? undefined : `the stack has ${is}, not ${should}`;
  }

  /** Removes the stack, and returns what is left of it. */
  async remove(control: FullControlApi, view: () => View): Promise<string | undefined> {
    if (this.#wish !== undefined) await control.removeStack({ name });
    const labelled = (["service", "network", "secret"] as const).find(
      (kind) => view().countBy(kind, "label", STACK_LABEL) > 0,
    );
    const left =
      labelled ?? (["stack", "revision"] as const).find((kind) => view().count(kind) > 0);
    return left && `a ${left} of the removed stack is left`;
  }
}

function specOf({ version, password, hasWorker, order }: Wish): StackSpec {
  const service = (short: string, env: readonly string[], replicas = 1): StackService => ({
    spec: defaultServiceSpec({
      name: `shop_${short}`,
      task: defaultTaskSpec({ image: "nginx", env, stopGracePeriodMs: 1_000 }),
      mode: { type: "replicated", replicas },
      update: { ...DEFAULT_UPDATE_CONFIG, monitorMs: 500, order },
    }),
    networks: [{ name: "shop_default", aliases: [] }],
    secrets: [],
    configs: [],
    dependsOn: [],
  });
  const env = [`VERSION=${version}`];
  const file = { name: "password", uid: "0", gid: "0", mode: 0o444 };
  const db = {
    service: "shop_db",
    condition: "healthy",
    isRequired: true,
    restarts: false,
  } as const;
  return {
    services: [
      { ...service("db", []), secrets: [{ name: "shop_password", file }], preStart: [] },
      { ...service("api", env, 2), dependsOn: [db], preStart: [service("job", [])] },
      ...(hasWorker ? [{ ...service("worker", env), preStart: [] }] : []),
    ],
    networks: [networkSpec("shop_default")],
    secrets: [{ name: "shop_password", labels: {}, data: btoa(password) }],
    configs: [],
  };
}
