import type { Random } from "@waggle/simkit";
import { type Machine, RELAY_HOST } from "../machine.ts";
import { findProcesses } from "../replicas.ts";
import type { Swarm } from "../swarm.ts";
import { Database } from "./database.ts";
import { Deployments, type Outcome } from "./deployments.ts";
import { on } from "./laptop.ts";
import { OneOffs } from "./one-offs.ts";
import {
  DATABASE,
  FLAWS,
  MIGRATION_COMMAND,
  STACK,
  type Version,
  writeProject,
} from "./project.ts";

const USER = "ci";
const WATCH_PAUSE_MS = 500;
const NO_PROGRESS = "--timeout=2m";

/** The stack with the database. A user with the role `deploy` deploys it from the laptop. */
export class Stack {
  readonly database: Database;
  readonly deployments = new Deployments();
  readonly oneOffs: OneOffs;
  readonly #swarm: Swarm;
  #stopsSlowly = true;

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
    this.database = new Database(swarm);
    this.oneOffs = new OneOffs(swarm);
  }

  /**
   * The machines that may run its tasks. Tasks in overlay networks do not reach a task behind a
   * relay.
   */
  get machines(): Machine[] {
    return this.#swarm.machines.filter(({ name }) => name !== RELAY_HOST);
  }

  /** Adds the user, trusts the laptop as a load balancer, and deploys for the first time. */
  async create(): Promise<void> {
    const { laptop, managers, run } = this.#swarm;
    const invitation = await laptop.run(
      on(managers[0]!, "user", "add", USER, "--role=deploy", `--stack=${STACK}`),
    );
    await run.until("the user's context", () =>
      laptop.run(["context", "add", "campaign", invitation.trim()]),
    );
    await laptop.run(
      on(managers[0]!, "route", "proxies", "set", laptop.host.address, "--proxy-protocol=required"),
    );
    if ((await this.deploy()) !== "deployed") {
      throw new Error("the first deployment failed: see campaign.log");
    }
  }

  /** What the user does in a round. */
  async work(random: Random): Promise<void> {
    await this.#swarm.run.sleep(random.range(0, 6_000));
    if (random.chance(0.7)) await this.deployAny(random);
    // The next task is due while the last one still stops.
    else for (const replicas of [0, 1]) await this.scale(replicas);
  }

  /** Every second deployment replaces the database, and every second is meant to fail. */
  deployAny(random: Random): Promise<Outcome> {
    this.#stopsSlowly = random.chance(0.5);
    return this.deploy(random.chance(0.5) ? random.pick(FLAWS) : undefined);
  }

  async deploy(flaw?: Version["flaw"]): Promise<Outcome> {
    const { laptop, machines, run } = this.#swarm;
    const number = this.deployments.begin(flaw, performance.now());
    const folder = laptop.pathOf(`project-${number}`);
    const avoids = machines.filter((each) => !this.machines.includes(each)).map(({ name }) => name);
    await writeProject(folder, { number, flaw, avoids, stopsSlowly: this.#stopsSlowly });
    const { code, stderr } = await laptop.try(
      ["deploy", "--yes", NO_PROGRESS, "--accept=job-may-run"],
      folder,
    );
    const endedAtMs = performance.now();
    const outcome =
      code === 0 ? "deployed" : stderr.includes("The stack is back at") ? "rolled back" : "open";
    run.say(
      `  deployment ${number}${flaw === undefined ? "" : ` with a wrong ${flaw}`}: ${outcome}`,
    );
    if (outcome === "deployed" && flaw !== undefined) {
      run.fail(`deployment ${number} exited with 0, although its ${flaw} is wrong`);
    }
    const unreachableTasks = await this.#findUnreachableTasks();
    this.deployments.end(number, { outcome, endedAtMs, unreachableTasks });
    if (flaw === "placement" && outcome === "rolled back") await this.#offerNode(number);
    return outcome;
  }

  async scale(replicas: number): Promise<void> {
    await this.#swarm.run.until(`the database to be scaled to ${replicas}`, () =>
      this.#swarm.ask((client) => client.services.scale(DATABASE, replicas)),
    );
  }

  /** Until `isOver`, a migration that starts after the end of its deployment is a finding. */
  async watchMigrations(isOver: () => boolean): Promise<void> {
    const { run } = this.#swarm;
    const search = () => ({ atMs: performance.now(), found: findProcesses(MIGRATION_COMMAND) });
    for (let last = search(); !isOver();) {
      await run.sleep(WATCH_PAUSE_MS);
      const next = search();
      for (const { pid, env } of next.found) {
        const number = Number(env.get("DEPLOYMENT"));
        if (Number.isNaN(number) || last.found.some((each) => each.pid === pid)) continue;
        run.note(`the migration of deployment ${number} has started`);
        const problem = this.deployments.judgeStart(number, env.get("TASK")!, last.atMs);
        if (problem !== undefined) run.fail(problem);
      }
      last = next;
    }
  }

  /** Also deletes the data, and the user. */
  async remove(): Promise<void> {
    const { laptop, managers } = this.#swarm;
    await laptop.run(on(managers[0]!, "stack", "rm", "--volumes", STACK));
    await laptop.run(on(managers[0]!, "user", "rm", USER));
  }

  #findUnreachableTasks(): Promise<string[]> {
    return this.#swarm.run.until("the tasks of the migration", async () => {
      const ready = (await this.#swarm.nodes()).filter(({ Status }) => Status.State === "ready");
      const tasks = await this.#swarm.ask((client) => client.tasks.list());
      const isAway = (id?: string): boolean =>
        id !== undefined && !ready.some(({ ID }) => ID === id);
      return tasks.filter(({ NodeID }) => isAway(NodeID)).map(({ ID }) => ID);
    });
  }

  /** Makes a node fit the migration of a deployment, which must not start all the same. */
  async #offerNode(number: number): Promise<void> {
    const { name } = this.machines[number % this.machines.length]!;
    await this.#swarm.run.until(`${name} to get a label`, () =>
      this.#swarm.ask(({ nodes }) =>
        nodes.update(name, (spec) => ({ ...spec, Labels: { deployment: String(number) } })),
      ),
    );
  }
}
