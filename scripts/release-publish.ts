// `node scripts/bootstrap.mjs release-publish`: builds all packages, publishes those whose version
// the registry does not have, and tags them in git. Registry and login are those of npm's
// configuration.
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { runPnpm } from "./release/commands.ts";
import { findHostedRepository } from "./release/hosted-repository.ts";
import { readPublishedPackages } from "./release/manifests.ts";

const root = resolve(import.meta.dirname, "..");

/**
 * Writes the address of the hosted repository into each package.json. Returns a function that
 * restores the files.
 */
function fillRepositoryFields(): () => void {
  const originals = new Map<string, string>();
  for (const { folder, manifest } of readPublishedPackages(root)) {
    const repository = findHostedRepository(process.env, folder);
    if (repository === undefined) continue;
    const file = join(root, folder, "package.json");
    originals.set(file, readFileSync(file, "utf8"));
    writeFileSync(file, `${JSON.stringify({ ...manifest, repository }, undefined, 2)}\n`);
  }
  return () => {
    for (const [file, text] of originals) writeFileSync(file, text);
  };
}

// The app is bundled from the sources when it is packed. Types are checked before a release, by
// `npm test`.
await runPnpm(root, ["--filter=./packages/*", "run", "build", "--noCheck"]);
const restore = fillRepositoryFields();
try {
  await runPnpm(root, ["exec", "changeset", "publish"]);
} finally {
  restore();
}
