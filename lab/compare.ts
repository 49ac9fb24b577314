// `npm run compare`: runs the same scenarios on Waggle and on Docker Swarm, and the same projects
// with `swarm-node deploy` and Docker Compose. It prints the differences that
// docs/reference/DIFFERENCES.md and COMPOSE-DIFFERENCES.md do not explain. It uses the first
// `dockerd` and `docker-compose` in the PATH.
//   npm run compare -- fields names    only these scenarios of Docker Swarm
//   npm run compare -- compose         only the Compose projects
//   npm run compare -- compose/ports   only this project
//   npm run compare -- --at-once 2     how many projects or sequences run at the same time; default 4
//   npm run compare -- --all           also prints the explained differences
//   npm run compare -- --public DIR    only the projects below DIR, rewritten for a stand-in image; with `compose`, also ours
//   npm run compare -- --public DIR --every 10 --from 3    only its 3rd, 13th, 23rd … project
//   npm run compare -- --sequences 50 --steps 10 --seed 1  only random sequences of deployments, with the seeds 1 to 50
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { missingForHosts } from "@waggle/test-hosts";
import { ownProjects } from "./compare/compose/own-projects.ts";
import { publicProjects } from "./compare/compose/public-projects.ts";
import { compareWithCompose } from "./compare/compose/run.ts";
import { missingForCompose } from "./compare/compose/sides.ts";
import { printVerdict } from "./compare/list.ts";
import { compareWithSwarm } from "./compare/run.ts";
import { scenarios } from "./compare/scenarios.ts";
import { compareSequences, missingForSequences } from "./compare/sequences/run.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean", default: false },
    "at-once": { type: "string", default: "4" },
    public: { type: "string" },
    every: { type: "string", default: "1" },
    from: { type: "string", default: "1" },
    sequences: { type: "string" },
    steps: { type: "string", default: "10" },
    seed: { type: "string", default: "1" },
  },
});

const allProjects = await ownProjects();
const known = [
  ...Object.keys(scenarios),
  "compose",
  ...allProjects.map(({ name }) => `compose/${name}`),
];
const isChosen = (...names: string[]): boolean =>
  (positionals.length === 0 && values.public === undefined && values.sequences === undefined) ||
  names.some((name) => positionals.includes(name));
const names = Object.keys(scenarios).filter((name) => isChosen(name));
const projects = allProjects.filter(({ name }) => isChosen("compose", `compose/${name}`));
const [atOnce, every, from, sequences, steps, seed] = [
  Number(values["at-once"]),
  Number(values.every),
  Number(values.from),
  Number(values.sequences ?? 1),
  Number(values.steps),
  Number(values.seed),
];

const mistake = positionals.some((name) => !known.includes(name))
  ? `The scenarios are: ${known.join(", ")}`
  : [atOnce, every, from, sequences, steps, seed].some(
        (number) => !Number.isInteger(number) || number < 1,
      )
    ? "--at-once, --every, --from, --sequences, --steps and --seed need a whole number from 1"
    : values.sequences !== undefined
      ? missingForSequences()
      : projects.length > 0 || values.public !== undefined
        ? missingForCompose()
        : missingForHosts({ engines: true });
if (mistake !== undefined) {
  console.error(mistake);
  process.exit(2);
}

if (names.length > 0) {
  const isComplete = names.length === Object.keys(scenarios).length;
  const options = { isComplete, printsAll: values.all };
  if (!printVerdict(await compareWithSwarm(names), options)) process.exitCode = 1;
}
if (values.sequences !== undefined) {
  const seeds = Array.from({ length: sequences }, (_, index) => seed + index);
  if (!(await compareSequences(seeds, steps, atOnce))) process.exitCode = 1;
}
const hasAllProjects = projects.length === allProjects.length;
await using opened = new AsyncDisposableStack();
if (values.public !== undefined) {
  const scratch = await mkdtemp(join(tmpdir(), "waggle-public-"));
  opened.defer(() => rm(scratch, { recursive: true }));
  // npm runs scripts in the root of the repository.
  const parent = resolve(process.env["INIT_CWD"] ?? "", values.public);
  projects.push(...(await publicProjects(parent, scratch, { every, from })));
}
if (projects.length > 0) {
  const options = { isComplete: hasAllProjects, printsAll: values.all };
  if (!printVerdict(await compareWithCompose(projects, atOnce), options)) process.exitCode = 1;
}
