import type { Random } from "@waggle/simkit";
import type { DeployRequest, ControlApi } from "@waggle/swarm-manager";
import type { Caller, Deployment, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { RunningManager } from "../../src/manager/manager.ts";
import type { SimulatedSwarm } from "../../src/testing/index.ts";
import type { DataLedger } from "./data-ledger.ts";
import { pack } from "./pack.ts";
import {
  BACKUP,
  CACHE,
  EARLIER_IMAGE,
  IMAGE,
  MEMBERS,
  MIGRATION,
  SEED,
  SHOP as name,
  specOf,
  type Wish,
} from "./shop.ts";

const TIMEOUT_MS = 30_000;
const ADA: Caller = { name: "ada", role: "deploy", stacks: [name] };

/** A team with one stack. */
export class Deployer {
  readonly #swarm: SimulatedSwarm;
  readonly #random: Random;
  readonly #count: (what: string) => void;
  readonly #ledger: DataLedger;
  /** Whether a user with the role `deploy` does it, and not an administrator. */
  readonly #isAda: boolean;
  #wish: Wish | undefined;

  constructor(
    swarm: SimulatedSwarm,
    random: Random,
    count: (what: string) => void,
    ledger: DataLedger,
  ) {
    this.#ledger = ledger;
    this.#swarm = swarm;
    this.#random = random;
    this.#count = count;
    this.#isAda = random.chance(0.3);
  }

  get wantsPoints(): boolean {
    return this.#wish?.hasStandby === true && this.#wish.hasPoints;
  }

  /** Deploys the first revision. */
  async begin(manager: RunningManager): Promise<void> {
    const invitation = { secretHash: "0".repeat(64), validityMs: 60_000 };
    if (this.#isAda) await manager.control.createUser({ ...ADA, invitation });
    await this.#deploy(manager, { ...this.#nextWish(), flaw: undefined, migrationMs: 100 });
  }

  async act(manager: RunningManager): Promise<void> {
    const { control } = manager;
    const random = this.#random;
    const deploy = () => this.#deploy(manager, this.#nextWish(), { force: random.chance(0.15) });
    const [what, run] = random.pick<readonly [string, () => Promise<unknown>]>([
      ["deploy a stack", deploy],
      ["deploy a stack", deploy],
      ["deploy a stack", deploy],
      ["two deployments at once", () => Promise.all([deploy(), deploy()])],
      ["roll back a stack", () => this.#rollBack(control)],
      ["deploy, and roll back", () => this.#regret(control, deploy())],
      ["scale the database to 0 and 1", () => this.#bounce(control)],
      random.chance(0.5)
        ? ["remove a stack", () => control.removeStack({ name })]
        : ["run the backup", () => this.runBackup(control)],
    ]);
    this.#count(what);
    await run();
  }

  /**
   * Lets a deployment end, and then deploys the last spec without its flaw. Returns whether that
   * was not necessary.
   */
  async repair(manager: RunningManager): Promise<boolean> {
    if (this.#wish === undefined) return true;
    const [stack] = await manager.control.listStacks();
    if (stack?.deployment.state === "deploying") return false;
    if (stack?.deployment.rollbackTo !== undefined) this.#count("rolled back");
    // Some hosts can keep no points.
    const { state, point } = stack?.deployment ?? {};
    const withoutPoint = state === "failed" && point !== undefined && point.isTaken !== true;
    const wish = { ...this.#wish, flaw: undefined };
    return (
      (await this.#deploy(manager, wish, { withoutPoint, accept: ["job-may-run"] })).state ===
      "deployed"
    );
  }

  async runBackup(control: ControlApi): Promise<void> {
    const [id] = await control.findIds({ kind: "service", text: BACKUP });
    if (id !== undefined) await control.runJob({ id, replace: false });
  }

  /** How the services differ from the last spec. */
  findDifference(view: View): string | undefined {
    if (this.#wish === undefined) return undefined;
    const { version, password, database, hasBackup, hasCache, hasWorker } = this.#wish;
    const found = [...view.listBy("service", "label", STACK_LABEL)].map(({ spec }) => {
      const { env, secrets = [] } = spec.task.container;
      const contents = secrets.map(({ id }) => atob(view.get("secret", id)?.spec.data ?? ""));
      return [spec.name, ...env.filter((each) => each.startsWith("VERSION")), ...contents].join(
        " ",
      );
    });
    const wanted = [
      `shop_api VERSION=${version}`,
      `${MIGRATION} VERSION=${version}`,
      `${database} ${password}`,
      ...(hasCache ? [CACHE] : []),
      ...(this.#wish.hasCluster ? MEMBERS : []),
      ...(hasBackup ? [BACKUP] : []),
      ...(hasWorker ? [`shop_worker VERSION=${version}`, `${SEED} VERSION=${version}`] : []),
    ];
    const [is, should] = [found.sort().join(), wanted.sort().join()];
    return is === should ? undefined : `the stack has ${is}, not ${should}`;
  }

  /** Removes the stack, and returns what is left of it. */
  async remove(control: ControlApi, view: () => View): Promise<string | undefined> {
    if (this.#wish !== undefined) await control.removeStack({ name });
    const labelled = (["service", "network", "secret"] as const).find(
      (kind) => view().countBy(kind, "label", STACK_LABEL) > 0,
    );
    const left =
      labelled ?? (["stack", "revision"] as const).find((kind) => view().count(kind) > 0);
    return left && `a ${left} of the removed stack is left`;
  }

  #nextWish(): Wish {
    const random = this.#random;
    const before = this.#wish;
    const version = (before?.version ?? 0) + 1;
    return {
      database: "shop_db",
      stopMs: random.pick([500, 3_000, 6_000]),
      hasBackup: random.chance(0.5),
      hasCache: random.chance(0.4),
      hasCluster: random.chance(0.3),
      hasUploads: random.chance(0.3),
      hasRoute: random.chance(0.3),
      hasStoredImage: random.chance(0.3),
      hasStandby: random.chance(0.6),
      hasPoints: random.chance(0.7),
      ...before,
      ...(random.chance(0.1) && { hasPoints: random.chance(0.5) }),
      ...(random.chance(0.1) && { hasStandby: random.chance(0.5) }),
      ...(random.chance(0.15) && { database: random.pick(["shop_db", "shop_postgres"] as const) }),
      version,
      password: before && random.chance(0.5) ? before.password : `the password ${version}.`,
      hasWorker: random.chance(0.5),
      order: random.pick(["stop-first", "start-first"]),
      migrationMs: random.pick([100, 1_000, 4_000]),
      flaw: random.chance(0.25) ? random.pick(["migration", "api"] as const) : undefined,
    };
  }

  async #deploy(
    { artifacts, control }: RunningManager,
    wish: Wish,
    options: Pick<DeployRequest, "force" | "withoutPoint" | "accept"> = {},
  ) {
    this.#wish = wish;
    if (wish.hasStoredImage && !(await artifacts.has(IMAGE.digest))) {
      this.#count("store an image");
      for (const { digest, blobs } of [EARLIER_IMAGE, IMAGE]) {
        const bases = artifacts.basesOf([EARLIER_IMAGE.digest]);
        for (const blob of blobs) {
          await artifacts.upload(blob, bases.unpack(pack(blob.bytes, bases.index([]))));
        }
        await artifacts.create(digest);
      }
    }
    const request = { digest: IMAGE.digest };
    if (wish.hasStoredImage && this.#isAda) {
      await control.writeAs({ caller: ADA, method: "shareArtifact", request });
    }
    return this.#submit(control, { name, spec: specOf(wish), ...options });
  }

  async #submit(control: ControlApi, order: DeployRequest): Promise<Deployment> {
    // A wish may be without the standby that an earlier one had.
    const accept = ["standby-ends", ...(order.accept ?? [])];
    const request = { ...order, accept, timeoutMs: TIMEOUT_MS };
    if (!this.#isAda) return control.deployStack(request);
    return (await control.writeAs({ caller: ADA, method: "deployStack", request })) as Deployment;
  }

  async #regret(control: ControlApi, deployment: Promise<unknown>): Promise<void> {
    await deployment;
    await this.#swarm.sleep(this.#random.range(0, this.#random.pick([300, 3_000])));
    await this.#rollBack(control);
  }

  async #rollBack(control: ControlApi): Promise<void> {
    const withData = this.wantsPoints && this.#random.chance(0.7);
    if (withData) this.#ledger.expectRestore("stack");
    const force = withData && this.#random.chance(0.3);
    const accept = ["unreachable-writer"];
    const { data } = await this.#submit(control, { name, withData, force, accept });
    if (data !== undefined) this.#count("roll back with data");
  }

  async #bounce(control: ControlApi): Promise<void> {
    const [id] = await control.findIds({ kind: "service", text: this.#wish?.database ?? "" });
    if (id === undefined) return;
    for (const replicas of [0, 1]) {
      const { version, spec } = (await control.getService(id)).service;
      const mode = { type: "replicated", replicas } as const;
      await control.updateService({ id, version, spec: { ...spec, mode } });
      await this.#swarm.sleep(this.#random.range(0, 1_000));
    }
  }
}
