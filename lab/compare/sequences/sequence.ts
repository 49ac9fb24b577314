import { existsSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { messageOf } from "@waggle/node/internal";
import type { Host } from "@waggle/test-hosts";
import { type ContainerEvent, watchEvents } from "../compose/engines.ts";
import { compare, type Difference, type Facts } from "../facts.ts";
import { judge } from "../list.ts";
import { ENTER_FOLDER, factsOf, writeRow } from "./facts.ts";
import { checkHazards, DB_VERSION } from "./hazards.ts";
import { deployWithLoss } from "./lost-node.ts";
import {
  assignmentsOf,
  DATA,
  filesOf,
  IMAGES,
  MIGRATION_LABEL,
  PROJECT,
  REGISTRY,
  type State,
} from "./project.ts";
import type { Step } from "./steps.ts";
import { COMPOSE_LABEL, projectOn, WAGGLE_LABEL, type World } from "./world.ts";

/** Takes steps with both programs, in a world that has been reset. */
export class Sequence {
  readonly #world: World;
  /** The listed differences from Compose. */
  readonly #patterns: readonly string[];
  readonly #migrations: readonly ContainerEvent[];
  /** For each step: the facts that Waggle had to show, and the revision of the stack. */
  readonly #done: { state: State; expected: Facts; revision: number }[] = [];
  /** The hazards at which Waggle has stopped in the present step. */
  #stoppedAt: readonly string[] = [];

  private constructor(world: World, patterns: readonly string[], migrations: ContainerEvent[]) {
    this.#world = world;
    this.#patterns = patterns;
    this.#migrations = migrations;
  }

  /** It watches the Engines until `opened` is closed. */
  static async begin(
    world: World,
    patterns: readonly string[],
    opened: AsyncDisposableStack,
  ): Promise<Sequence> {
    const hosts = [world.manager.host, world.worker.host];
    return new Sequence(world, patterns, await watchEvents(hosts, MIGRATION_LABEL, opened));
  }

  /** @throws if a command fails, or if the containers differ afterwards. */
  async take(step: Step): Promise<void> {
    const { manager, server } = this.#world;
    const earlier = this.#done.map(({ expected }) => expected);
    this.#stoppedAt = [];
    const [ofCompose, printed] = await (
      step.backTo === undefined ? this.#deploy(step) : this.#rollBack(step.state, step.backTo)
    ).catch((error: unknown) => {
      throw new Error([...this.#checkMigrations(), messageOf(error)].join("\n"), { cause: error });
    });
    const isBroken = step.kind === "broken release";
    const expected = isBroken ? withDataOf(ofCompose, earlier.at(-1)!) : ofCompose;
    const facts = await factsOf(manager.host, WAGGLE_LABEL);
    const faults = [
      ...compare(expected, facts).map((one) =>
        describe(one, isBroken ? "the last step" : "Compose"),
      ),
      ...(isBroken ? this.#checkListed(ofCompose, facts, printed) : []),
      ...checkHazards(this.#stoppedAt, step, earlier, ofCompose),
      ...this.#checkMigrations(step.state),
    ];
    if (faults.length > 0) throw new Error([...faults, printed].join("\n"));
    const revision = await this.#revision();
    await writeRow(server, COMPOSE_LABEL, `row-${this.#done.length}`);
    await writeRow(manager.host, WAGGLE_LABEL, `row-${this.#done.length}`);
    this.#done.push({ state: step.state, expected, revision });
  }

  /** Compose serves a broken release. That Waggle does not must be a listed difference. */
  #checkListed(ofCompose: Facts, facts: Facts, printed: string): string[] {
    const [docker = "", waggle = ""] = [ofCompose, facts].map((one) => one.get("site page"));
    const difference = { path: "sequences/broken.page", docker, waggle, printed };
    return judge([difference], this.#patterns).unexplained.map((one) => describe(one, "Compose"));
  }

  /** No migration starts twice, and that of `state` has started. */
  #checkMigrations(state?: State): string[] {
    const started = this.#migrations
      .filter(({ Action }) => Action === "start")
      .map(({ Actor }) => Number(Actor.Attributes[MIGRATION_LABEL]));
    const isMissing = state?.hasSite === true && !started.includes(state.migration);
    const isWrong = isMissing || new Set(started).size < started.length;
    return isWrong ? [`these migrations have started: ${started.join(", ")}`] : [];
  }

  async #deploy(step: Step): Promise<[Facts, string]> {
    const { kind, state } = step;
    const before = this.#done.at(-1)?.state;
    for (const image of IMAGES) {
      if (state.tags[image] !== before?.tags[image]) {
        await this.#world.moveTag(image, state.tags[image]);
      }
    }
    await this.#world.setDownload(state.download);
    if (kind === "prune") await this.#world.prune(state.laptop);
    const written: State = kind === "broken release" ? { ...state, status: 500 } : state;
    const all = [
      this.#buildWithCompose(written),
      this.#serveWithCompose(written, kind === "pull"),
      this.#withWaggle({ ...step, state: written }, before),
    ] as const;
    // A failure must leave no command running.
    await Promise.allSettled(all);
    const [built, served, printed] = await Promise.all(all);
    return [new Map([...built, ...served]), printed];
  }

  /** Compose has no rollback, so its containers of the earlier step count, with today's data. */
  async #rollBack(state: State, backTo: number): Promise<[Facts, string]> {
    const { expected, revision } = this.#done[backTo]!;
    const facts = withDataOf(await factsOf(this.#world.server, COMPOSE_LABEL), expected);
    if (revision === this.#done.at(-1)?.revision) return [facts, ""];
    // Later deployments of both programs keep the image that the database gets back.
    await this.#keepImage();
    await this.#world.server.docker(["tag", tagOf(expected), `${REGISTRY}/db`]);
    return [
      facts,
      await this.#apply(state, "stack", "rollback", "--yes", PROJECT, String(revision)),
    ];
  }

  async #buildWithCompose(state: State): Promise<Facts> {
    if (!state.hasWeb) return new Map();
    const host = this.#world.twinOf(state);
    const ignored = state.builder === "buildx" ? state.ignored : [...state.ignored, ENTER_FOLDER];
    await writeProject(host, { ...state, ignored });
    // With buildx, Compose builds all images at once, whatever `depends_on` says.
    if (state.base === "depends_on" && state.builder === "buildx") {
      await this.#world.compose(state, host, "build", "lib");
    }
    const services = state.hasLib ? ["lib", "web"] : ["web"];
    await this.#world.compose(state, host, "up", "--detach", "--build", ...services);
    const facts = await factsOf(host, COMPOSE_LABEL);
    if (!facts.has("web /www/download")) throw new Error("web does not run with Compose");
    return facts;
  }

  async #serveWithCompose(state: State, pulls: boolean): Promise<Facts> {
    const { server } = this.#world;
    await writeProject(server, state);
    if (pulls) {
      await this.#keepImage();
      await this.#world.compose(state, server, "pull", "db");
    }
    await this.#world.compose(
      state,
      server,
      "up",
      "--detach",
      "db",
      ...(state.hasSite ? ["site"] : []),
    );
    return factsOf(server, COMPOSE_LABEL);
  }

  async #withWaggle({ kind, state, loss }: Step, before: State | undefined): Promise<string> {
    const host = this.#world.host(state.laptop);
    await writeProject(host, state);
    if (state.isImported) {
      if (!before?.isImported) await this.#world.waggle(state, "env", "import", ".env");
      await rm(join(projectOn(host), ".env"));
      if (state.variables !== before?.variables) {
        await this.#world.waggle(state, "env", "set", ...assignmentsOf(state.variables));
      }
    }
    const deploy = () =>
      this.#apply(state, "deploy", "--yes", ...(kind === "pull" ? ["--pull=db"] : []));
    if (loss !== undefined) return deployWithLoss(this.#world, loss, deploy);
    if (kind !== "broken release") return deploy();
    return deploy().then((printed) => {
      throw new Error(`the broken release was deployed:\n${printed}`);
    }, messageOf);
  }

  /** Runs a command. If it stops at hazards, nothing may have changed. Then accepts them. */
  async #apply(state: State, ...args: string[]): Promise<string> {
    let refusal: string;
    try {
      return await this.#world.waggle(state, ...args);
    } catch (error) {
      refusal = messageOf(error);
      const [, codes] = /Nothing changed[^]*--accept ([\w,-]+)/.exec(refusal) ?? [];
      if (codes === undefined || (await this.#revision()) !== this.#done.at(-1)?.revision) {
        throw error;
      }
      this.#stoppedAt = codes.split(",");
    }
    return (
      refusal + (await this.#world.waggle(state, ...args, `--accept=${this.#stoppedAt.join(",")}`))
    );
  }

  async #revision(): Promise<number> {
    const history = await this.#world.manager.node.client.stacks.history(PROJECT);
    return Math.max(...history.map((one) => one.Number));
  }

  /** Gives the server's image of `db` the tag of its version, so that a rollback finds it. */
  async #keepImage(): Promise<void> {
    await this.#world.server.docker(["tag", `${REGISTRY}/db`, tagOf(this.#done.at(-1)!.expected)]);
  }
}

function tagOf(facts: Facts): string {
  return facts.get(DB_VERSION)!.replace("VERSION=", "");
}

/** `facts`, with the database's files of `source`. */
function withDataOf(source: Facts, facts: Facts): Facts {
  return new Map([...facts, ...[...source].filter(([path]) => path.startsWith(`db ${DATA}/`))]);
}

function describe({ path, docker, waggle }: Difference, other: string): string {
  return `${path}: ${other} has ${docker}, Waggle has ${waggle}`;
}

/** Files that stay the same keep their timestamps, as after `git pull`. */
async function writeProject(host: Host, state: State): Promise<void> {
  for (const [name, text] of Object.entries(filesOf(state))) {
    const path = join(projectOn(host), name);
    if (existsSync(path) && (await readFile(path, "utf8")) === text) continue;
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }
}
