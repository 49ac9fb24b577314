import { readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { defineConfig } from "vitest/config";
import type { TestUserConfig } from "vitest/node";
import { needsReporter } from "./scripts/needs-reporter.ts";
import { findMissing, NEEDS } from "./scripts/needs.ts";

/** Tests on hosts in network namespaces. Most of these hosts have a Docker Engine. */
export const onHosts: readonly string[] = [
  "test/hosts/**",
  "test/docker/engines/**",
  "test/engine/real-engine.test.ts",
];

export const packages: readonly string[] = readdirSync("packages").filter(
  (name) => name !== "test-hosts",
);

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

/** Long enough for real nodes and Docker Engines on a busy machine. A wait ends before its test, and says what it saw. */
const END_TO_END_TIMEOUTS = {
  testTimeout: 240_000,
  hookTimeout: 240_000,
  expect: { poll: { timeout: 60_000 } },
};

export default defineConfig({
  ssr: { resolve: { conditions: ["@waggle/source", "node", "import", "module", "default"] } },
  test: {
    ...common,
    execArgv: ["--conditions=@waggle/source"],
    // Some tests wait for sockets, disks and processes. One worker more than cores keeps all cores busy.
    maxWorkers: availableParallelism() + 1,
    projects: [
      {
        extends: true as const,
        root: "scripts",
        test: { name: "repository", include: ["test/**/*.test.ts"], testTimeout: 60_000 },
      },
      ...packages.map((name) => ({
        extends: true as const,
        root: `packages/${name}`,
        test: { name, include: ["test/**/*.test.ts"], exclude: [...onHosts] },
      })),
      {
        extends: true as const,
        root: "apps/swarm-node",
        test: {
          name: "swarm-node",
          include: ["test/**/*.test.ts"],
          exclude: ["test/e2e/**", "test/browser/**", "test/install/**", "test/security/**"],
        },
      },
      {
        extends: true as const,
        root: "packages",
        test: {
          name: "hosts",
          include: [
            ...onHosts.map((path) => `*/${path.replace(/\*\*$/, "**/*.test.ts")}`),
            "test-hosts/test/**/*.test.ts",
          ],
          // They run after the others, because they start many processes and would slow them down.
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true as const,
        root: "apps/swarm-node",
        test: {
          name: "e2e-install",
          include: ["test/install/**/*.test.ts"],
          globalSetup: ["test/install/pack-app.ts"],
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        extends: true as const,
        root: "apps/swarm-node",
        test: {
          name: "e2e-browser",
          include: ["test/browser/**/*.test.ts"],
          ...END_TO_END_TIMEOUTS,
        },
      },
      {
        extends: true as const,
        root: "apps/swarm-node",
        test: {
          name: "e2e-security",
          include: ["test/security/**/*.test.ts"],
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
          ...END_TO_END_TIMEOUTS,
        },
      },
      {
        extends: true as const,
        root: "apps/swarm-node",
        test: {
          name: "e2e",
          include: ["test/e2e/**/*.test.ts"],
          // Swarms mostly wait. More than two at the same time would slow each other down.
          maxWorkers: 2,
          // Projects with different numbers of workers cannot run at the same time.
          sequence: { groupOrder: 1 },
          ...END_TO_END_TIMEOUTS,
        },
      },
    ],
  },
});
