// `npm run release:rehearse`: releases a copy of this repository to a registry on this machine,
// installs from there, changes one package, releases again, and prints what was published. Removes
// everything at its end.
import { appendFileSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import { findDependents } from "./release/dependents.ts";
import { type PublishedPackage, readPublishedPackages } from "./release/manifests.ts";
import { type Commands, createCommands } from "./release/rehearsal-commands.ts";
import { type Registry, startRegistry } from "./release/rehearsal-registry.ts";
import { createRehearsalRepository } from "./release/rehearsal-repository.ts";
import { useApp, useNode, useRaft } from "./release/rehearsal-users.ts";

const root = resolve(import.meta.dirname, "..");
const APP = "@waggle/swarm-node";
/** The package that the second release changes. Others depend on it. */
const CHANGED = "@waggle/raft-storage";

/** What a pipeline of GitHub would say about the repository. */
const HOSTED_REPOSITORY = {
  GITHUB_SERVER_URL: "https://git.example",
  GITHUB_REPOSITORY: "rehearsal/waggle",
};
/** What it sets for publishing to a public registry. */
const PIPELINE_LOGIN =
  /^(ACTIONS_ID_TOKEN_.*|SIGSTORE_.*|PNPM_CONFIG_PROVENANCE|CHANGESETS_OUTPUT)$/i;

/** The environment of a user: with the Node of the machine, not that of this repository. */
function createEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !PIPELINE_LOGIN.test(name));
  const path = (process.env["PATH"] ?? "").split(delimiter).filter((one) => !one.startsWith(root));
  return { ...Object.fromEntries(kept), ...HOSTED_REPOSITORY, PATH: path.join(delimiter) };
}

async function step<T>(title: string, work: () => Promise<T>): Promise<T> {
  const startedAt = performance.now();
  process.stdout.write(`${title} … `);
  const result = await work();
  console.log(`${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  return result;
}

/**
 * Fails unless exactly the changed package and those that ship or need its code have new versions.
 */
function checkVersions(
  first: readonly PublishedPackage[],
  second: readonly PublishedPackage[],
): void {
  const before = new Map(first.map(({ manifest }) => [manifest.name, manifest.version]));
  const manifests = second.map(({ manifest }) => manifest);
  const released = manifests
    .filter(({ name, version }) => before.get(name) !== version)
    .map(({ name }) => name);
  const expected = [...findDependents(CHANGED, manifests)];
  if (!isDeepStrictEqual(released.toSorted(), expected.toSorted())) {
    throw new Error(
      `A change of ${CHANGED} must release ${expected.join(", ")}, but released ${released.join(", ")}.`,
    );
  }
}

async function printPublished(
  packages: readonly PublishedPackage[],
  registry: Registry,
): Promise<void> {
  console.log("\nPublished:");
  for (const { folder, manifest } of packages) {
    const published = await registry.manifestsOf(manifest.name);
    const last = published.at(-1);
    if (last?.version !== manifest.version || last.repository?.directory !== folder) {
      throw new Error(
        `The registry has a wrong last version of ${manifest.name}:\n${inspect(last)}`,
      );
    }
    const versions = published.map(({ version }) => version);
    console.log(`  ${manifest.name.padEnd(24)} ${versions.join("  ")}`);
  }
}

async function rehearse(commands: Commands, home: string): Promise<void> {
  const repository = createRehearsalRepository(commands, join(home, "repository"));
  const registry = await step("Starting a registry", () =>
    startRegistry(commands, { folder: join(home, "registry"), scope: "@waggle" }),
  );
  appendFileSync(join(repository.folder, ".npmrc"), registry.npmrc);

  await step("Releasing all packages", repository.release);
  const first = readPublishedPackages(repository.folder);
  const user = { repository: repository.folder, npmrc: registry.npmrc };
  await step("Installing @waggle/raft and running its documented programs", () =>
    useRaft(commands, { ...user, folder: join(home, "raft-user") }),
  );
  await step("Embedding and simulating a node", () =>
    useNode(commands, { ...user, folder: join(home, "node-user") }),
  );
  const shown = await step(`Installing ${APP}`, () =>
    useApp(commands, { ...user, folder: join(home, "app-user") }),
  );
  const app = first.find(({ manifest }) => manifest.name === APP)?.manifest;
  if (shown !== app?.version) throw new Error(`${APP} ${app?.version} says that it is ${shown}.`);

  const changed = first.find(({ manifest }) => manifest.name === CHANGED);
  if (changed === undefined) throw new Error(`There is no package ${CHANGED}.`);
  await repository.change(CHANGED, changed.folder);
  await step(`Changing ${CHANGED} and releasing again`, repository.release);
  const second = readPublishedPackages(repository.folder);
  checkVersions(first, second);
  await printPublished(second, registry);
}

const interrupted = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => interrupted.abort());
const home = mkdtempSync(join(tmpdir(), "waggle-release-"));
const commands = createCommands({ ...createEnvironment(), DO_NOT_TRACK: "1" }, interrupted.signal);
try {
  await rehearse(commands, home);
} catch (error) {
  const reason = error instanceof Error ? error.message : String(error);
  console.error(
    interrupted.signal.aborted
      ? "\nInterrupted. Removing what was created."
      : `\nThe rehearsal failed. ${reason}`,
  );
  process.exitCode = interrupted.signal.aborted ? 130 : 1;
} finally {
  await commands.stop();
  await rm(home, { recursive: true, force: true });
}
