// `node scripts/bootstrap.mjs release-version`: turns the changesets into new versions and
// changelogs. A package gets a new version when it or a package that it depends on or includes was
// changed.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { repeatChangesetsForApp } from "./release/app-changesets.ts";
import { UNRELEASED } from "./release/changelog.ts";
import { findChangesets, findSharedChangesets } from "./release/changesets.ts";
import {
  findIncludedPackages,
  type PlannedRelease,
  writeIncludedChangeset,
} from "./release/included-packages.ts";
import { readPublishedPackages } from "./release/manifests.ts";

const root = resolve(import.meta.dirname, "..");

function runChangeset(...args: string[]): void {
  execFileSync("changeset", args, { cwd: root, stdio: "inherit" });
}

function planReleases(): readonly PlannedRelease[] {
  const folder = mkdtempSync(join(tmpdir(), "waggle-plan-"));
  try {
    const file = join(folder, "plan.json");
    runChangeset("status", `--output=${file}`);
    const { releases } = JSON.parse(readFileSync(file, "utf8")) as { releases: PlannedRelease[] };
    return releases.filter(({ type }) => type !== "none");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

if (findChangesets(root).length === 0) {
  console.log("No changeset waits, so all versions stay.");
  process.exit(0);
}
const shared = findSharedChangesets(root);
if (shared.length > 0) {
  console.error([...shared, "Nothing was changed."].join("\n"));
  process.exit(1);
}
let plan = planReleases();
const unannounced = plan
  .filter(({ oldVersion, type }) => oldVersion === UNRELEASED && type === "patch")
  .map(({ name }) => name);
if (unannounced.length > 0) {
  console.error(
    `A new package starts at 0.1.0. Nothing was changed. Add a minor changeset for ${unannounced.join(", ")}.`,
  );
  process.exit(1);
}
const manifests = readPublishedPackages(root).map(({ manifest }) => manifest);
const waiting = findChangesets(root).map((file) =>
  readFileSync(join(root, ".changeset", file), "utf8"),
);
for (const [index, changeset] of repeatChangesetsForApp(waiting, manifests).entries()) {
  writeFileSync(join(root, ".changeset", `repeated-for-app-${index}.md`), changeset);
}
const names = new Set(manifests.map(({ name }) => name));
for (const manifest of manifests) {
  const changeset = writeIncludedChangeset(manifest, findIncludedPackages(manifest, names), plan);
  if (changeset === undefined) continue;
  writeFileSync(join(root, ".changeset", `included-in-${basename(manifest.name)}.md`), changeset);
  // Each new changeset can change the plan for the next package.
  plan = planReleases();
}
runChangeset("version");
for (const { name, oldVersion, newVersion } of plan) {
  console.log(`${name.padEnd(24)} ${oldVersion} → ${newVersion}`);
}
