// Writes reports of what the packages export, and compares them with the promised exports.
//   npm run api                        writes the reports into api/current, and the HTTP reference
//   node scripts/api.ts --check        writes nothing, and fails if the reports are out of date
// Both fail if something from api/promised was lost, or if a type has the tag @sealed wrongly or
// lacks it.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { join, resolve } from "node:path";
import { acceptedInPart, exceptions } from "./api/agreed.ts";
import { compareApis } from "./api/compare-apis.ts";
import { findLostEndpoints, renderEndpointFiles } from "./api/endpoints.ts";
import { findEntryPoints } from "./api/entry-points.ts";
import { extractDeclarations } from "./api/extract.ts";
import { type Pages, readPages, writePages } from "./api/pages.ts";
import { parsePage, renderPage, shareDeclarations } from "./api/render.ts";
import { parseReport, type Report } from "./api/report.ts";
import { findWrongSeals } from "./api/sealed-types.ts";

const root = resolve(import.meta.dirname, "..");
const currentFolder = join(root, "api", "current");
const promisedFolder = join(root, "api", "promised");

/** Creates a report for each entry point from the current sources. */
function makeReports(): Map<string, Report> {
  // Does nothing if the declarations are newer than the sources.
  const tsc = join(root, "node_modules", "typescript7", "bin", "tsc");
  // The app refers to all published packages.
  const projects = ["apps/swarm-node", "packages/raft/tsconfig.simkit.json"];
  const { status } = spawnSync(process.execPath, [tsc, "-b", ...projects], {
    cwd: root,
    stdio: "inherit",
  });
  if (status !== 0) {
    console.error(
      "The packages do not compile, so their exports are unknown. Nothing was changed.",
    );
    process.exit(1);
  }
  const declarations = extractDeclarations(findEntryPoints(root), root);
  return shareDeclarations(
    new Map([...declarations].map(([specifier, code]) => [specifier, parseReport(code)])),
  );
}

function parsePages(pages: Pages): Map<string, Report> {
  return new Map([...pages].map(([specifier, page]) => [specifier, parsePage(page)]));
}

function print(title: string, lines: readonly string[]): void {
  if (lines.length > 0) console.error([title, ...lines.map((line) => `  ${line}`), ""].join("\n"));
}

/** Returns whether all promised exports still exist. */
function checkPromise(reports: ReadonlyMap<string, Report>): boolean {
  const { lost } = compareApis(parsePages(readPages(promisedFolder)), reports, acceptedInPart);
  const broken = lost.filter((line) => exceptions[line] === undefined);
  const outdated = Object.keys(exceptions).filter((line) => !lost.includes(line));
  print(
    "Promised exports were removed or narrowed. Code that uses them may no longer compile:",
    broken,
  );
  if (broken.length > 0) {
    console.error(
      "Restore them: make a new parameter or field optional, or keep a renamed export as an alias marked @deprecated.\n" +
        "Or add the line with a reason to scripts/api/agreed.ts.\n",
    );
  }
  print("These exceptions in scripts/api/agreed.ts no longer apply. Remove them:", outdated);
  return broken.length + outdated.length === 0;
}

/** Returns whether exactly those types have the tag `@sealed` that the packages only return. */
function checkSeals(reports: ReadonlyMap<string, Report>): boolean {
  const wrong = findWrongSeals(reports, acceptedInPart);
  print(
    "Only a type that no function accepts may gain members. Its comment says so with @sealed:",
    wrong,
  );
  return wrong.length === 0;
}

/** Prints how the packages differ from their reports. Returns whether they are the same. */
function checkReports(reports: ReadonlyMap<string, Report>, pages: Pages): boolean {
  const current = readPages(currentFolder);
  if (isDeepStrictEqual(current, pages)) return true;
  const { lost, added, changed } = compareApis(parsePages(current), reports, acceptedInPart);
  console.error("The reports in api/current are out of date.\n");
  print("Removed or narrowed:", lost);
  print("Added:", added);
  print("Changed without loss:", changed);
  console.error("If this is intended, run `npm run api` and commit the reports.");
  return false;
}

/** Writes or checks the files that list the HTTP endpoints. Returns whether all is in order. */
function syncEndpoints(isCheck: boolean): boolean {
  const outdated = [];
  for (const [file, content] of renderEndpointFiles()) {
    if (!isCheck) writeFileSync(join(root, file), content);
    else if (readFileSync(join(root, file), "utf8") !== content) outdated.push(file);
  }
  const lost = findLostEndpoints();
  print("These files differ from the endpoint table. Run `npm run api`:", outdated);
  print("Promised HTTP endpoints or query parameters were removed. Restore them:", lost);
  return outdated.length + lost.length === 0;
}

const isCheck = process.argv.includes("--check");
const reports = makeReports();
const pages = new Map(
  [...reports].map(([specifier, report]) => [specifier, renderPage(specifier, report)]),
);
const isKept = checkPromise(reports);
const areSealsRight = checkSeals(reports);
if (!isCheck) writePages(currentFolder, pages);
else if (!checkReports(reports, pages)) process.exitCode = 1;
if (!syncEndpoints(isCheck) || !isKept || !areSealsRight) process.exitCode = 1;
