import { existsSync, readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import type { TestUserConfig } from "vitest/node";
import { needsReporter } from "./scripts/needs-reporter.ts";
import { findMissing, NEEDS } from "./scripts/needs.ts";
import { createReporter } from "./scripts/test-report.ts";

/** Not the working directory: turbo runs the tests of a package in its folder. */
const root = import.meta.dirname;

/** turbo runs several tasks at once, and reads the report from the log of each. */
const isTaskOfTurbo = process.env["TURBO_HASH"] !== undefined;

/**
 * In the folder of a package, only its own projects are prepared. Each project costs time at every
 * start.
 */
function isWanted(folder: string): boolean {
  return process.cwd() === root || `${process.cwd()}/`.startsWith(join(root, folder, "/"));
}

export const packages: readonly string[] = readdirSync(join(root, "packages")).filter((name) =>
  isWanted(`packages/${name}`),
);

const SETUP_FILES = ["seed-tests.ts", "test-host.ts", "test-path.ts"].map((name) =>
  join(root, "scripts", name),
);

/** Also for the tests of the built packages. */
export const common: TestUserConfig = {
  isolate: false,
  // The nodes of tests must not report the disk of this machine.
  env: { WAGGLE_DISK_WARNING: "0" },
  globalSetup: [join(root, "scripts/test-path-setup.ts")],
  setupFiles: SETUP_FILES,
  tags: NEEDS.map((name) => (findMissing([name]).length > 0 ? { name, skip: true } : { name })),
  reporters: ["default", needsReporter, ...(isTaskOfTurbo ? [createReporter(root)] : [])],
  // The default leaves one core free.
  maxWorkers: isTaskOfTurbo ? 1 : availableParallelism(),
  // Green also on a busy machine; most tests take milliseconds.
  testTimeout: 60_000,
  // Some hooks start Docker Engines or swarms.
  hookTimeout: 60_000,
  // The default of one second is too short for a process to start on a busy machine.
  expect: { poll: { timeout: 20_000 } },
};

/**
 * These tests mostly wait. Projects with different numbers of workers cannot run at the same time.
 */
const MANY_PROCESSES = { maxWorkers: isTaskOfTurbo ? 1 : 2, sequence: { groupOrder: 1 } };

/**
 * Long enough for real nodes and Docker Engines on a busy machine. A wait ends before its test, and
 * says what it saw.
 */
const END_TO_END = {
  ...MANY_PROCESSES,
  // With the default, a short stall of the machine causes an election.
  env: { ...common.env, WAGGLE_ELECTION_TIMEOUT: "1.5s" },
  testTimeout: 240_000,
  hookTimeout: 240_000,
  // Many polls start a command, which takes a quarter of a second of CPU time.
  expect: { poll: { timeout: 60_000, interval: 400 } },
};

const APP = "apps/swarm-node";
/** The tests that start nodes on the data of earlier versions. */
const STORED = "test/e2e/**/stored-*.test.ts";
/** The tests of nodes with other products. */
const INTEGRATIONS = "test/e2e/long/{buildx,firewalls,prometheus,traefik}.test.ts";

/** The tests in a folder, and in those below it. */
function project(name: string, base: string, folder: string, more: TestUserConfig) {
  const include = [`${folder}/**/*.test.ts`];
  return { root: join(root, base), test: { name, include, ...more } };
}

/** These folders of `test` have a project of their own, such as `relay:hosts`. */
const SLOW_FOLDERS = { long: {}, hosts: MANY_PROCESSES };

function projectsOf(name: string, base: string) {
  // turbo starts the node's tests last, since it depends on most packages. With one worker, they
  // would leave a core idle at the end.
  const workers = isTaskOfTurbo && name === "node" ? { maxWorkers: 2 } : {};
  const slow = Object.entries(SLOW_FOLDERS).filter(([folder]) =>
    existsSync(join(root, base, "test", folder)),
  );
  return [
    project(name, base, "test", { ...workers, exclude: ["test/{hosts,long}/**"] }),
    ...slow.map(([folder, more]) =>
      project(`${name}:${folder}`, base, `test/${folder}`, { ...workers, ...more }),
    ),
  ];
}

const appProjects = [
  project("swarm-node", APP, "test", {
    exclude: ["test/{e2e,browser,install,security,upgrade}/**"],
  }),
  project("e2e", APP, "test/e2e", { ...END_TO_END, exclude: ["test/e2e/long/**", STORED] }),
  // It takes longest by far, so it has two workers. With three, the tests slow each other down.
  project("e2e-long", APP, "test/e2e/long", {
    ...END_TO_END,
    exclude: [STORED, INTEGRATIONS],
    maxWorkers: 2,
    sequence: { groupOrder: 3 },
  }),
  project("e2e-stored", APP, "test/e2e", { ...END_TO_END, include: [STORED] }),
  project("e2e-integrations", APP, "test/e2e", { ...END_TO_END, include: [INTEGRATIONS] }),
  project("e2e-security", APP, "test/security", END_TO_END),
  project("e2e-upgrade", APP, "test/upgrade", END_TO_END),
  project("e2e-browser", APP, "test/browser", END_TO_END),
  project("e2e-install", APP, "test/install", {
    ...END_TO_END,
    maxWorkers: 1,
    sequence: { groupOrder: 2 },
    globalSetup: ["test/install/pack-app.ts"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
  }),
];

export default defineConfig({
  test: {
    ...common,
    // Node loads the files itself. Through Vite, each use of an import is a call, which slows the
    // simulations down.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: [
      ...SETUP_FILES,
      ...(isTaskOfTurbo ? [join(root, "scripts/load-quickly.mjs")] : []),
    ],
    execArgv: ["--conditions=@waggle/source"],
    projects: [
      ...(isWanted("scripts") ? projectsOf("repository", "scripts") : []),
      ...packages.flatMap((name) => projectsOf(name, `packages/${name}`)),
      ...(isWanted("lab") ? projectsOf("lab", "lab") : []),
      ...(isWanted(APP) ? appProjects : []),
    ],
  },
});
