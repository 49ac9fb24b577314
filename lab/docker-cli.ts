// `npm run docker-cli`: tries every command and option of the docker command line that concerns
// swarms, and writes docs/reference/DOCKER-CLI.md.
//   npm run docker-cli -- --docker PATH --docker PATH   with several versions of the command line
//   npm run docker-cli -- --only "service create"       prints the results of some commands, and writes nothing
//   npm run docker-cli -- --check                       writes nothing, and fails if the page is out of date
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { missingForHosts } from "@waggle/test-hosts";
import { type Outcome, parsePage, renderPage } from "./docker-cli/page.ts";
import { readVersion } from "./docker-cli/read-help.ts";
import { openTrialSwarm } from "./docker-cli/trial-swarm.ts";

const page = join(resolve(import.meta.dirname, ".."), "docs", "reference", "DOCKER-CLI.md");

const { values } = parseArgs({
  options: {
    docker: { type: "string", multiple: true, default: ["docker"] },
    only: { type: "string", default: "" },
    check: { type: "boolean", default: false },
  },
});

const missing = missingForHosts({ engines: true });
if (missing !== undefined) {
  console.error(`The trials need hosts with Docker Engines: ${missing}`);
  process.exit(2);
}

const results = new Map<string, readonly Outcome[]>();
{
  await using opened = new AsyncDisposableStack();
  const tryAll = await openTrialSwarm(opened);
  for (const program of values.docker) {
    const version = readVersion(program);
    console.log(`Docker ${version}`);
    results.set(version, await tryAll(program, values.only));
  }
}

const faults = [...results.values()].flat().filter(({ fault }) => fault !== undefined);
for (const { command, option, fault } of faults) {
  console.error(`docker ${command} ${option} neither works nor is refused: ${fault}`);
}
if (faults.length > 0) process.exitCode = 1;
else if (values.check) {
  const listed = parsePage(readFileSync(page, "utf8"));
  const outdated = [...results.values()].flat().filter(({ command, option, refusal }) => {
    const name = option === "" ? command : `${command} ${option}`;
    return listed.get(name) !== (refusal === undefined ? "works" : "refused");
  });
  for (const { command, option, refusal } of outdated) {
    console.error(
      `docs/reference/DOCKER-CLI.md is wrong about ${command} ${option}: ${refusal ?? "works"}`,
    );
  }
  if (outdated.length > 0) {
    console.error("Run npm run docker-cli, and commit the page.");
    process.exitCode = 1;
  }
} else if (values.only === "") {
  writeFileSync(page, renderPage(results));
  execFileSync("oxfmt", [page]);
}
