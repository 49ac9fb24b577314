import { mapLimited } from "@waggle/client/internal";
import { compare, type Difference } from "../facts.ts";
import { type Comparison, judge, readList } from "../list.ts";
import { Copy, Skipped } from "./copy.ts";
import { read } from "./engines.ts";
import { claimsOf, PHASES, type Project } from "./project.ts";
import { openSides, type Sides } from "./sides.ts";
import { Trial } from "./trial.ts";

/** The result for one project. */
export interface Outcome {
  /** How many facts Compose's side has. */
  readonly values: number;
  /**
   * Their paths look like `PROJECT/PHASE.SERVICE.sees.user`. One that stays the same in later
   * phases is listed once.
   */
  readonly differences: readonly Difference[];
  /** The output of the commands on each side. */
  readonly printed: Readonly<Record<keyof Sides, string>>;
}

/** By a port or a name, the end of the last project that has asked for it. */
const claims = new Map<string, Promise<unknown>>();

/** Runs the projects with Compose and with Waggle, and prints the verdict of each. */
export async function compareWithCompose(
  projects: readonly Project[],
  atOnce: number,
): Promise<Comparison> {
  await using opened = new AsyncDisposableStack();
  const sides = await openSides(opened);
  const { Version = "" } =
    (await read<{ Version: string }>(sides.compose.socketPath, "/version")) ?? {};
  console.log(`Docker Engine ${Version}`);
  const [page, engine] = ["COMPOSE-DIFFERENCES.md", parseInt(Version)];
  const patterns = readList(page, engine);
  const outcomes = await mapLimited(projects, atOnce, async (project) => {
    const startedAt = performance.now();
    try {
      const outcome = await compareProject(sides, project);
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      const { unexplained } = judge(outcome.differences, patterns);
      const verdict = `${outcome.differences.length} differences, ${unexplained.length} not explained`;
      console.log(`compose/${project.name}: ${outcome.values} values in ${seconds} s; ${verdict}`);
      if (outcome.differences.some(({ path }) => path.endsWith("/start.status"))) {
        console.log(outcome.printed.waggle);
      }
      return outcome;
    } catch (error) {
      if (error instanceof Skipped) {
        console.log(`compose/${project.name}: skipped, because ${error.message}`);
        return { differences: [] };
      }
      console.error(`compose/${project.name} failed:`, error);
      return undefined;
    }
  });
  return {
    page,
    engine,
    differences: outcomes.flatMap((outcome) => outcome?.differences ?? []),
    hasFailed: outcomes.includes(undefined),
  };
}

/**
 * Takes a project through all phases on both sides, and removes it. Projects with different names
 * can run at the same time: one waits if another has its ports or names.
 * @throws if Compose cannot run the project, or if a side does not come to rest.
 */
export async function compareProject(sides: Sides, project: Project): Promise<Outcome> {
  const prepare = async (side: keyof Sides): Promise<readonly [Trial, string[]]> => {
    const copy = new Copy(sides[side], project);
    await copy.create();
    const model = await copy.select("first");
    return [new Trial(copy, model), claimsOf(model)];
  };
  const [[compose, needed], [waggle]] = [await prepare("compose"), await prepare("waggle")];
  const ended = Promise.all(needed.flatMap((claim) => claims.get(claim) ?? [])).then(() =>
    Promise.allSettled([compose.run(), waggle.run()]),
  );
  for (const claim of needed) claims.set(claim, ended);
  for (const [at, result] of (await ended).entries()) {
    if (result.status === "fulfilled") continue;
    const [name, { printed }] = at === 0 ? ["Compose", compose] : ["Waggle", waggle];
    throw new Error(`the run with ${name} failed:\n${printed}`, { cause: result.reason });
  }
  if (compose.facts.get("start.status") !== '"done"') {
    throw new Error(`Compose cannot start the project:\n${compose.printed}`);
  }
  const differences = firstOfEach(compare(compose.facts, waggle.facts)).map((one) => ({
    ...one,
    path: `${project.name}/${one.path}`,
    printed: waggle.printed,
  }));
  const printed = { compose: compose.printed, waggle: waggle.printed };
  return { values: compose.facts.size, differences, printed };
}

/**
 * Leaves out what follows from another difference: the same one in a later phase, all phases after
 * a command that failed on one side, the facts about a container that runs on one side only, and
 * the marks in a folder that was read-only from the start.
 */
export function firstOfEach(differences: readonly Difference[]): Difference[] {
  const found = new Map<string, Difference>();
  const unmarked = differences
    .filter(({ path, waggle }) => path.endsWith(".writable") && waggle === '"no"')
    .map(({ path }) => path.replace(/^start(\..*)\.sees\.files(\..*)\.writable$/, "$1.keeps$2"));
  for (const phase of [...PHASES, "purge"]) {
    const own = differences.filter(({ path }) => path.startsWith(`${phase}.`));
    const lonely = own
      .filter(({ docker, waggle }) => /^(nothing|"exited)/m.test(`${docker}\n${waggle}`))
      .flatMap(({ path }) => /^\w+\.(.*)\.state$/.exec(path)?.[1] ?? []);
    const follows = (path: string, key: string): boolean =>
      (path.startsWith(`${phase}.${key}.`) && path !== `${phase}.${key}.state`) ||
      (path.includes(".reaches.") && path.endsWith(`.${key}`));
    for (const one of own) {
      if (one.waggle === "nothing" && unmarked.includes(one.path.slice(phase.length))) continue;
      const key = [one.path.slice(phase.length), one.docker, one.waggle].join("\n");
      if (!found.has(key) && !lonely.some((other) => follows(one.path, other))) found.set(key, one);
    }
    if (own.some(({ path }) => path === `${phase}.status`)) break;
  }
  return [...found.values()];
}
