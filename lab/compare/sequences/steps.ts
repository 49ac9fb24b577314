import { isDeepStrictEqual } from "node:util";
import { createRandom, type Random } from "@waggle/simkit";
import { IMAGES, LAPTOPS, type State, VERSIONS } from "./project.ts";

/** A change, and the deployment after it. */
export interface Step {
  readonly text: string;
  readonly state: State;
  /** Whether the laptop loses all images and its build cache first. */
  readonly prunes?: boolean;
  /** The number of an earlier step. A rollback to its revision replaces the deployment. */
  readonly backTo?: number;
}

const SOURCES = [
  "web/main.py",
  "web/src/util.py",
  "web/(shop)/page.js",
  "web/prod.env",
  "lib/version",
];
const EXCLUSIONS = ["*", "*", "**", "**.env", "**.py", "**/*.js", "/src/", "(shop)", "[m-p]*.??"];
const EXCEPTIONS = ["!**.py", "!**.py", "!(shop)", "!(shop)", "!*.py", "!*/util.py", "!./src"];
const BASES = ["registry", "depends_on", "additional_contexts"] as const;
const BUILDERS = ["buildx", "buildx", "engine", "manager"] as const;
const ROLES = ["admin", "deploy"] as const;
const VARIABLES = ["API_URL", "DATABASE_URL"];

type Change = (random: Random, state: State, number: number) => Step;

const editFile: Change = (random, state, number) => {
  const path = random.pick(SOURCES.filter((one) => state.hasLib || one.startsWith("web/")));
  const sources = { ...state.sources, [path]: `v${number}` };
  return { text: `edit ${path}`, state: { ...state, sources } };
};

const CHANGES: readonly Change[] = [
  editFile,
  editFile,
  editFile,
  (random, state) => set(state, { ignored: drawPatterns(random) }),
  (random, state) => set(state, { base: random.pick(BASES), hasLib: true }),
  (random, state) => set(state, { laptop: random.pick(LAPTOPS) }),
  (random, state) => set(state, { role: random.pick(ROLES) }),
  (random, state) => set(state, { builder: random.pick(BUILDERS) }),
  (random, state) => set(state, { shell: drawShell(random) }),
  (random, state, number) =>
    set(state, { variables: { ...state.variables, [random.pick(VARIABLES)]: `v${number}` } }),
  (random, state) =>
    set(state, { tags: { ...state.tags, [random.pick(IMAGES)]: random.pick(VERSIONS) } }),
  (_, state) => ({ text: "import .env, and delete it", state: { ...state, isImported: true } }),
  (_, state, download) => ({
    text: "prune the cache",
    state: { ...state, download },
    prunes: true,
  }),
  (random, state, number) => {
    const backTo = number - 2 - random.integer(3);
    return { text: `roll back to step ${backTo}`, state, backTo };
  },
];

/**
 * The first deployment, and `count` steps after it. A lower count gives the start of the same
 * sequence.
 */
export function drawSteps(seed: number, count: number, hasBuildx: boolean): Step[] {
  const random = createRandom(seed);
  const steps: Step[] = [];
  while (steps.length <= count) {
    const last = steps.at(-1)?.state;
    const step = last ? random.pick(CHANGES)(random, last, steps.length) : drawStart(random);
    const hasEffect =
      step.backTo === undefined ? !isDeepStrictEqual(step.state, last) : step.backTo >= 0;
    if (hasEffect && isPossible(step, hasBuildx)) steps.push(step);
  }
  return steps;
}

function isPossible({ state: { base, builder, role }, prunes }: Step, hasBuildx: boolean): boolean {
  if (builder === "buildx") return hasBuildx;
  if (base === "additional_contexts") return false;
  // Only administrators may build on a manager. Its tasks keep their images, and so its cache.
  return builder === "engine" || (role === "admin" && !prunes);
}

function drawStart(random: Random): Step {
  const hasLib = random.chance(0.4);
  const drawn = {
    ignored: drawPatterns(random),
    base: hasLib ? random.pick(BASES) : "registry",
    hasLib,
    requiresEnvFile: random.fork("env_file").chance(0.5),
    shell: drawShell(random),
    tags: { base: random.pick(VERSIONS), db: random.pick(VERSIONS) },
    laptop: random.pick(LAPTOPS),
    role: random.pick(ROLES),
    builder: random.pick(BUILDERS),
  };
  const first = (keys: string[]) => Object.fromEntries(keys.map((key) => [key, "v0"]));
  const fixed = { sources: first(SOURCES), variables: first(VARIABLES), isImported: false };
  return set({ ...drawn, ...fixed, download: 0 }, drawn);
}

function drawPatterns(random: Random): string[] {
  // The classic builder refuses to copy an empty context.
  return [random.pick(EXCLUSIONS), random.pick(EXCEPTIONS), "!Dockerfile"];
}

function drawShell(random: Random): State["shell"] {
  return random.chance(0.6) ? { [random.pick(VARIABLES)]: "shell" } : {};
}

function set(state: State, change: Partial<State>): Step {
  const words = Object.entries(change).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return { text: `set ${words.join(", ")}`, state: { ...state, ...change } };
}
