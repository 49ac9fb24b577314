import { isDeepStrictEqual } from "node:util";
import { createRandom, type Random } from "@waggle/simkit";
import { LAPTOPS, type State, VERSIONS } from "./project.ts";

const LOSSES = ["is cut off", "is killed"] as const;
export type Loss = (typeof LOSSES)[number];

/** A change, and the deployment after it. */
export interface Step {
  readonly kind: "start" | keyof typeof CHANGES;
  readonly text: string;
  readonly state: State;
  /** The number of an earlier step. A rollback to its revision replaces the deployment. */
  readonly backTo?: number;
  /** How the node of the migration is lost while it runs. */
  readonly loss?: Loss;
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

type Drawn = Omit<Step, "kind">;

interface Change {
  /** How often it is drawn, relative to the others. */
  readonly weight: number;
  readonly needs?: "hasWeb" | "hasSite";
  readonly draw: (random: Random, state: State, number: number) => Drawn;
}

const ofAll = (weight: number, draw: Change["draw"]): Change => ({ weight, draw });
const ofWeb = (weight: number, draw: Change["draw"]): Change => ({ weight, draw, needs: "hasWeb" });
const ofSite = (weight: number, draw: Change["draw"]): Change => ({
  weight,
  draw,
  needs: "hasSite",
});

const CHANGES = {
  file: ofWeb(4, (random, state, number) => {
    const path = random.pick(SOURCES.filter((one) => state.hasLib || one.startsWith("web/")));
    const sources = { ...state.sources, [path]: `v${number}` };
    return { text: `edit ${path}`, state: { ...state, sources } };
  }),
  ignore: ofWeb(2, (random, state) => set(state, { ignored: drawPatterns(random) })),
  base: ofWeb(2, (random, state) => set(state, { base: random.pick(BASES), hasLib: true })),
  builder: ofWeb(2, (random, state) => set(state, { builder: random.pick(BUILDERS) })),
  // The laptop loses all images and its build cache first.
  prune: ofWeb(2, (_, state, download) => ({
    text: "prune the cache",
    state: { ...state, download },
  })),
  laptop: ofAll(1, (random, state) => set(state, { laptop: random.pick(LAPTOPS) })),
  role: ofAll(1, (random, state) => set(state, { role: random.pick(ROLES) })),
  shell: ofAll(1, (random, state) => set(state, { shell: drawShell(random) })),
  variable: ofAll(2, (random, state, number) =>
    set(state, { variables: { ...state.variables, [random.pick(VARIABLES)]: `v${number}` } }),
  ),
  "empty variable": ofAll(1, (_, state) =>
    set(state, { variables: { ...state.variables, DATABASE_URL: "" } }),
  ),
  import: ofAll(1, (_, state) => ({
    text: "import .env, and delete it",
    state: { ...state, isImported: true },
  })),
  "base tag": ofAll(2, (random, state) =>
    set(state, { tags: { ...state.tags, base: random.pick(VERSIONS) } }),
  ),
  "database tag": ofAll(5, (random, state) =>
    set(state, { tags: { ...state.tags, db: random.pick(VERSIONS) } }),
  ),
  pull: ofAll(2, (random, state) => {
    const db = random.pick(VERSIONS);
    return {
      text: `move the tag of db to ${db}, and pull`,
      state: { ...state, tags: { ...state.tags, db } },
    };
  }),
  rollback: ofAll(4, (random, state, number) => {
    const backTo = number - 2 - random.integer(3);
    return { text: `roll back to step ${backTo}`, state, backTo };
  }),
  release: ofSite(1, (_, state, release) => set(state, { release })),
  migration: ofSite(1, (_, state, release) => set(state, { release, migration: release })),
  // The next step deploys a page that works again.
  "broken release": ofSite(3, (_, state) => ({ text: "deploy a page with status 500", state })),
  "lost node": ofSite(2, (random, state, release) => {
    const loss = random.pick(LOSSES);
    const text = `deploy migration ${release}, whose node ${loss}`;
    return { text, state: { ...state, release, migration: release }, loss };
  }),
};

const KINDS = (Object.keys(CHANGES) as (keyof typeof CHANGES)[]).flatMap((kind) =>
  Array.from({ length: CHANGES[kind].weight }, () => kind),
);

/**
 * The first deployment, and `count` steps after it. A lower count gives the start of the same
 * sequence.
 */
export function drawSteps(seed: number, count: number, hasBuildx: boolean): Step[] {
  const random = createRandom(seed);
  const steps: Step[] = [];
  while (steps.length <= count) {
    const last = steps.at(-1)?.state;
    const step = last ? drawChange(random, last, steps.length) : drawStart(random);
    if (hasEffect(step, last) && isPossible(step, hasBuildx)) steps.push(step);
  }
  return steps;
}

function drawChange(random: Random, state: State, number: number): Step {
  const kind = random.pick(
    KINDS.filter((one) => CHANGES[one].needs === undefined || state[CHANGES[one].needs]),
  );
  return { kind, ...CHANGES[kind].draw(random, state, number) };
}

function hasEffect({ kind, state, backTo }: Step, last: State | undefined): boolean {
  if (backTo !== undefined) return backTo >= 0;
  return kind === "broken release" || kind === "pull" || !isDeepStrictEqual(state, last);
}

function isPossible({ kind, state: { base, builder, role } }: Step, hasBuildx: boolean): boolean {
  if (builder === "buildx") return hasBuildx;
  if (base === "additional_contexts") return false;
  // Only administrators may build on a manager. Its tasks keep their images, and so its cache.
  return builder === "engine" || (role === "admin" && kind !== "prune");
}

function drawStart(random: Random): Step {
  // Builds take most of the time, so few projects have all services.
  const hasWeb = random.chance(0.5);
  const hasLib = hasWeb && random.chance(0.4);
  const drawn = {
    hasWeb,
    hasSite: !hasWeb || random.chance(0.2),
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
  const counters = { download: 0, release: 0, migration: 0, status: 200 } as const;
  return { kind: "start", ...set({ ...drawn, ...fixed, ...counters }, drawn) };
}

function drawPatterns(random: Random): string[] {
  // The classic builder refuses to copy an empty context.
  return [random.pick(EXCLUSIONS), random.pick(EXCEPTIONS), "!Dockerfile"];
}

function drawShell(random: Random): State["shell"] {
  return random.chance(0.6) ? { [random.pick(VARIABLES)]: "shell" } : {};
}

function set(state: State, change: Partial<State>): Drawn {
  const words = Object.entries(change).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return { text: `set ${words.join(", ")}`, state: { ...state, ...change } };
}
