// `npm run compare`: runs the same scenarios on Waggle and on Docker Swarm, and prints the differences that
// docs/reference/DIFFERENCES.md does not explain. It uses the first `dockerd` in the PATH.
//   npm run compare -- fields names   only these scenarios
//   npm run compare -- --all          also prints the explained differences
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { WAGGLE } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { compare, type Difference } from "./compare/facts.ts";
import { judge, parseList } from "./compare/list.ts";
import { scenarios } from "./compare/scenarios.ts";
import { openSide } from "./compare/sides.ts";
import { DOCKER_SWARM } from "./support/docker-swarm.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: { type: "boolean", default: false } },
});

const missing = missingForHosts({ engines: true });
if (missing !== undefined || positionals.some((name) => !(name in scenarios))) {
  console.error(missing ?? `The scenarios are: ${Object.keys(scenarios).join(", ")}`);
  process.exit(2);
}

await using opened = new AsyncDisposableStack();
// One after the other, so that a failure leaves no start in progress.
const docker = await openSide(DOCKER_SWARM, opened);
const waggle = await openSide(WAGGLE, opened);
const { Version } = await docker.must<{ Version: string }>("GET /version");
console.log(`Docker Engine ${Version}`);

const differences: Difference[] = [];
let isComplete = positionals.length === 0;
for (const [name, scenario] of Object.entries(scenarios)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  const startedAt = performance.now();
  const results = await Promise.allSettled([scenario(docker), scenario(waggle)]);
  for (const [at, result] of results.entries()) {
    if (result.status === "fulfilled") continue;
    console.error(`${name} failed on ${at === 0 ? "Docker Swarm" : "Waggle"}:`, result.reason);
    process.exitCode = 1;
    isComplete = false;
  }
  if (results.every(({ status }) => status === "fulfilled")) {
    const found = compare(docker.facts, waggle.facts);
    differences.push(...found.map((one) => ({ ...one, path: `${name}/${one.path}` })));
  }
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  console.log(`${name}: ${docker.facts.size} values in ${seconds} s`);
  for (const { facts } of [docker, waggle]) facts.clear();
}

const page = readFileSync(new URL("../docs/reference/DIFFERENCES.md", import.meta.url), "utf8");
const { unexplained, unused } = judge(differences, parseList(page, parseInt(Version)));
for (const { path, docker: theirs, waggle: ours } of values.all ? differences : unexplained) {
  console.log(`${path}\n  Docker: ${theirs}\n  Waggle: ${ours}`);
}
if (isComplete) for (const pattern of unused) console.log(`No longer differs: ${pattern}`);
console.log(`${differences.length} differences, ${unexplained.length} not explained`);
if (unexplained.length > 0) process.exitCode = 1;
