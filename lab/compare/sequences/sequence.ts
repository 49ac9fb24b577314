import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Host } from "@waggle/test-hosts";
import { inspectAll } from "../compose/engines.ts";
import { compare, type Facts } from "../facts.ts";
import { assignmentsOf, filesOf, IMAGES, PROJECT, type State } from "./project.ts";
import type { Step } from "./steps.ts";
import { COMPOSE_LABEL, projectOn, WAGGLE_LABEL, type World } from "./world.ts";

/**
 * Without buildx, Compose enters an ignored folder only if an exception begins with its name. This
 * one matches no file.
 */
const ENTER_FOLDER = "!src/absent";

/** Takes steps with both programs, in a world that has been reset. */
export class Sequence {
  readonly #world: World;
  /** For each step: the facts about Compose's containers, and the revision of the stack. */
  readonly #done: { state: State; expected: Facts; revision: number }[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /** @throws if a command fails, or if the containers differ afterwards. */
  async take(step: Step): Promise<void> {
    const [expected, printed] = await (step.backTo === undefined
      ? this.#deploy(step)
      : this.#rollBack(step.state, step.backTo));
    const { host, node } = this.#world.manager;
    const differences = compare(expected, await factsOf(host, WAGGLE_LABEL)).map(
      ({ path, docker, waggle }) => `${path}: Compose has ${docker}, Waggle has ${waggle}`,
    );
    if (differences.length > 0) throw new Error([...differences, printed].join("\n"));
    const history = await node.client.stacks.history(PROJECT);
    const revision = Math.max(...history.map((one) => one.Number));
    this.#done.push({ state: step.state, expected, revision });
  }

  async #deploy({ state, prunes }: Step): Promise<[Facts, string]> {
    const before = this.#done.at(-1)?.state;
    for (const image of IMAGES) {
      if (state.tags[image] !== before?.tags[image]) {
        await this.#world.moveTag(image, state.tags[image]);
      }
    }
    await this.#world.setDownload(state.download);
    if (prunes) await this.#world.prune(state.laptop);
    const both = [this.#withCompose(state), this.#withWaggle(state, before)] as const;
    // A failure must leave no command running.
    await Promise.allSettled(both);
    return Promise.all(both);
  }

  /** Compose has no rollback, so its containers of the earlier step count. */
  async #rollBack(state: State, backTo: number): Promise<[Facts, string]> {
    const { expected, revision } = this.#done[backTo]!;
    if (revision === this.#done.at(-1)?.revision) return [expected, ""];
    const args = ["stack", "rollback", "--yes", PROJECT, String(revision)];
    return [expected, await this.#world.waggle(state, ...args)];
  }

  async #withCompose(state: State): Promise<Facts> {
    const host = this.#world.twinOf(state);
    const ignored = state.builder === "buildx" ? state.ignored : [...state.ignored, ENTER_FOLDER];
    await writeProject(host, { ...state, ignored });
    // With buildx, Compose builds all images at once, whatever `depends_on` says.
    if (state.base === "depends_on" && state.builder === "buildx") {
      await this.#world.compose(state, "build", "lib");
    }
    await this.#world.compose(state, "up", "--detach", "--build");
    const facts = await factsOf(host, COMPOSE_LABEL);
    if (!facts.has("web /www/download")) throw new Error("web does not run with Compose");
    return facts;
  }

  async #withWaggle(state: State, before: State | undefined): Promise<string> {
    const host = this.#world.host(state.laptop);
    await writeProject(host, state);
    if (state.isImported) {
      if (!before?.isImported) await this.#world.waggle(state, "env", "import", ".env");
      await rm(join(projectOn(host), ".env"));
      if (state.variables !== before?.variables) {
        await this.#world.waggle(state, "env", "set", ...assignmentsOf(state.variables));
      }
    }
    return this.#world.waggle(state, "deploy", "--yes");
  }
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

/**
 * The variables and the files below `/www` of the running containers. `/proc` is much cheaper than
 * `docker exec`.
 */
async function factsOf(host: Host, label: string): Promise<Facts> {
  const facts: Facts = new Map();
  for (const { Config, State } of await inspectAll(host, label)) {
    if (State.Status !== "running") continue;
    const service = Config.Labels[label]!.replace(`${PROJECT}_`, "");
    facts.set(service, facts.has(service) ? "several containers" : "one container");
    for (const line of Config.Env) facts.set(`${service} $${line.split("=")[0]}`, line);
    const root = `/proc/${State.Pid}/root/www`;
    for (const name of await readdir(root, { recursive: true })) {
      const stats = await stat(join(root, name));
      const content = stats.isFile()
        ? JSON.stringify(
            (await readFile(join(root, name), "utf8")).replace(`\n${ENTER_FOLDER}`, ""),
          )
        : "a folder";
      facts.set(`${service} /www/${name}`, `${content} (${(stats.mode & 0o7777).toString(8)})`);
    }
  }
  return facts;
}
