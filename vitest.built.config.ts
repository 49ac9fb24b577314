// Runs the tests of the packages with their built files, on each supported release of Node. Tests
// import files of `src`, because they also test internals. Here each such import is replaced by the
// built file in `dist`. Node loads these files directly, without a compiler.
import { dirname, resolve } from "node:path";
import { defineConfig } from "vitest/config";
import { common, packages } from "./vitest.config.ts";

const SOURCE = /(\/packages\/[^/]+)\/src\/(.+)\.ts$/;

const fromDist = {
  name: "from-dist",
  enforce: "pre" as const,
  resolveId(specifier: string, importer: string | undefined): string | undefined {
    if (importer === undefined || !specifier.startsWith(".")) return undefined;
    const path = resolve(dirname(importer), specifier);
    return SOURCE.test(path) ? path.replace(SOURCE, "$1/dist/$2.js") : undefined;
  },
};

/** Node 20 cannot run these tests, because they start TypeScript programs. */
const STARTING_TYPESCRIPT = [
  "test/**/example*.test.ts",
  "test/examples/**",
  "test/long/interop/**",
  "test/cli/main.test.ts",
  "test/node/exit.test.ts",
  "test/file/kill.test.ts",
  "test/agent-killed.test.ts",
  "test/long/bench.test.ts",
];

/** Folders with slow tests of code that imports nothing of Node. */
const PORTABLE_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "gossip-swim": ["codec", "core", "table"],
  "host-network": ["core"],
  raft: ["replica", "sessions"],
};

/**
 * The slow tests that this run leaves to the stages `unit` and `long`, which use the sources. The
 * hosted jobs and `.ci/run-before-release` name their release, and so run more.
 */
function skippedFoldersOf(name: string): readonly string[] {
  const release = process.env["TEST_NODE"];
  if (release === undefined) return ["long", ...(PORTABLE_FOLDERS[name] ?? [])];
  return release === "20" ? [] : ["long"];
}

export default defineConfig({
  plugins: [fromDist],
  // Compiles `using` in tests for Node 20.
  esbuild: { target: "node20" },
  test: {
    ...common,
    setupFiles: [
      common.setupFiles ?? [],
      resolve(import.meta.dirname, "scripts/reset-stat.ts"),
    ].flat(),
    // Beside real swarms, a test can take ten times as long as alone.
    testTimeout: 180_000,
    // It starts a process for each of its awaits, which takes over a minute on Node 20.
    testNamePattern: /^(?!an abort at any await.* start of a process$)/,
    server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
    projects: packages.map((name) => ({
      extends: true as const,
      root: resolve(import.meta.dirname, "packages", name),
      test: {
        name,
        include: ["test/**/*.test.ts"],
        // The simulations take minutes, and use no platform.
        exclude: [
          "test/hosts/**",
          ...STARTING_TYPESCRIPT,
          "test/simulation/**",
          "**/*-simulation.test.ts",
          // Its reference is the newest parser of Node. That of Node 20 expects a body after
          // status 204.
          "test/http/reader-against-node.test.ts",
          // It mostly runs Compose. `cases.test.ts` compares the loader with Compose's stored
          // answers.
          "test/long/docker-compose.test.ts",
          ...skippedFoldersOf(name).map((folder) => `test/${folder}/**`),
        ],
      },
    })),
  },
});
