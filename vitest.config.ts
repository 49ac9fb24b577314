import { readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { defineConfig } from "vitest/config";
import type { TestUserConfig } from "vitest/node";
import { needsReporter } from "./scripts/needs-reporter.ts";
import { findMissing, NEEDS } from "./scripts/needs.ts";

export const packages: readonly string[] = readdirSync("packages");

/** Also for the tests of the built packages. */
export const common: TestUserConfig = {
  isolate: false,
  setupFiles: [resolve("scripts/seed-tests.ts"), resolve("scripts/test-host.ts")],
  tags: NEEDS.map((name) => (findMissing([name]).length > 0 ? { name, skip: true } : { name })),
  reporters: ["default", "json", needsReporter],
  outputFile: "node_modules/.cache/vitest-report.json",
  // Green also on a busy machine; most tests take milliseconds.
  testTimeout: 60_000,
  // Some hooks start Docker Engines or swarms.
  hookTimeout: 60_000,
  // The default of one second is too short for a process to start on a busy machine.
  expect: { poll: { timeout: 20_000 } },
};

/** These tests mostly wait. Projects with different numbers of workers cannot run at the same time. */
const MANY_PROCESSES = { maxWorkers: 2, sequence: { groupOrder: 1 } };

/** Long enough for real nodes and Docker Engines on a busy machine. A wait ends before its test, and says what it saw. */
const END_TO_END = {
  ...MANY_PROCESSES,
  testTimeout: 240_000,
  hookTimeout: 240_000,
  expect: { poll: { timeout: 60_000 } },
};

const APP = "apps/swarm-node";

/** The tests in a folder, and in those below it. */
function project(name: string, root: string, folder: string, more: TestUserConfig) {
  const include = [`${folder}/**/*.test.ts`];
  return { extends: true as const, root, test: { name, include, ...more } };
}

export default defineConfig({
  ssr: { resolve: { conditions: ["@waggle/source", "node", "import", "module", "default"] } },
  test: {
    ...common,
    execArgv: ["--conditions=@waggle/source"],
    // Some tests wait for sockets, disks and processes. One worker more than cores keeps all cores busy.
    maxWorkers: availableParallelism() + 1,
    projects: [
      project("repository", "scripts", "test", { exclude: ["test/hosts/**"] }),
      ...packages.map((name) =>
        project(name, `packages/${name}`, "test", { exclude: ["test/hosts/**"] }),
      ),
      project("swarm-node", APP, "test", { exclude: ["test/{e2e,browser,install,security}/**"] }),
      project("hosts", ".", "{packages/*,scripts}/test/hosts", MANY_PROCESSES),
      project("e2e", APP, "test/e2e", { ...END_TO_END, exclude: ["test/e2e/long/**"] }),
      project("e2e-long", APP, "test/e2e/long", END_TO_END),
      project("e2e-security", APP, "test/security", END_TO_END),
      project("e2e-browser", APP, "test/browser", END_TO_END),
      project("e2e-install", APP, "test/install", {
        ...END_TO_END,
        globalSetup: ["test/install/pack-app.ts"],
        testTimeout: 300_000,
        hookTimeout: 300_000,
      }),
    ],
  },
});
